/** The file of `pyralog replica apply`: an owner's clusters, and the prefixes that they share. */
import { dirname, resolve } from "node:path";
import { etcd } from "@pyralog/chain/codec";
import { CommandError, usage } from "@pyralog/sdk/context";
import type { DataPlace } from "@pyralog/sdk/data";
import { fieldsOf, isObject, parseJson, readInputFile, type Fields } from "@pyralog/sdk/files";
import { addRequestFrom } from "./request.ts";

export interface Topology {
  /** By the names that the file uses. */
  readonly places: ReadonlyMap<string, DataPlace>;
  /** In the order in which they must be sent: a prefix's home first. */
  readonly steps: readonly Step[];
}

export interface Step {
  readonly cluster: string;
  readonly prefix: string;
  /** `peers` and `home` hold the file's names. */
  readonly request: etcd.ReplicaAddRequest;
}

interface Defaults {
  readonly place: DataPlace;
  /** The endpoints of a local network's clusters, which the file need not list. */
  readonly local: ReadonlyMap<string, string>;
}

const clusterFields = ["endpoint", "user", "passwordFile", "cacert", "cert", "key"];
const limitFields = ["quota", "maxSkew", "evictAfter"];
const replicaFields = ["prefix", "mode", "clusters", "home", "type", "remote", ...limitFields];

/** @throws CommandError `USAGE`, which names the place in the file */
export function loadTopology(file: string, defaults: Defaults): Topology {
  const names = ["clusters", "replicas"];
  const { clusters = {}, replicas } = fieldsOf(parseJson(readInputFile(file), file), {
    place: file,
    names,
  });
  if (!isObject(clusters)) throw usage(`${file}: clusters must be an object, by cluster name`);
  if (!Array.isArray(replicas)) throw usage(`${file}: replicas must be a list`);
  const steps = replicas.flatMap((one, index) => stepsOf(one, `${file}: replicas[${index}]`));
  assertDisjoint(steps, file);
  const places = new Map(
    Object.entries(clusters).map(([name, json]) => {
      const place = `${file}: clusters.${name.slice(0, 70)}`;
      return [name, placeOf(json, { place, file, defaults: defaults.place })];
    }),
  );
  for (const { cluster } of steps.filter((step) => !places.has(step.cluster))) {
    const endpoint = defaults.local.get(cluster);
    if (endpoint === undefined) throw usage(`${file}: "${cluster}" is not listed in clusters`);
    places.set(cluster, { ...defaults.place, endpoint });
  }
  return { places, steps };
}

function placeOf(
  json: unknown,
  at: { readonly place: string; readonly file: string; readonly defaults: DataPlace },
): DataPlace {
  const { place, file, defaults } = at;
  const text = textsOf(fieldsOf(json, { place, names: clusterFields }), place);
  const path = (name: string): string | undefined => {
    const written = text(name);
    return written === undefined ? undefined : resolve(dirname(file), written);
  };
  const endpoint = text("endpoint");
  if (endpoint === undefined) throw usage(`${place} needs an endpoint, such as "10.0.0.1:2379"`);
  return {
    endpoint,
    user: text("user") ?? defaults.user,
    passwordFile: path("passwordFile"),
    caFile: path("cacert") ?? defaults.caFile,
    certFile: path("cert") ?? defaults.certFile,
    keyFile: path("key") ?? defaults.keyFile,
  };
}

function stepsOf(json: unknown, place: string): readonly Step[] {
  const fields = fieldsOf(json, { place, names: replicaFields });
  const text = textsOf(fields, place);
  const words = { prefix: text("prefix") ?? "", mode: text("mode") ?? "", type: text("type") };
  const limits = Object.fromEntries(limitFields.map((name) => [name, text(name)]));
  const request = located(place, () => addRequestFrom({ ...words, ...limits, home: text("home") }));
  const [clusters, remote] = [namesOf(fields["clusters"], place), namesOf(fields["remote"], place)];
  const { home } = request;
  const peers = [...new Set([...(home === "" ? [] : [home]), ...clusters, ...remote])];
  if (home === "" && words.mode !== "active-active") throw usage(`${place} needs a home`);
  if (peers.length < 2) throw usage(`${place}: clusters must name at least two`);
  if (remote.length > 0 && words.mode !== "active-passive") {
    throw usage(`${place}: remote is for the mode active-passive only`);
  }
  if (remote.some((name) => name === home || clusters.includes(name))) {
    throw usage(`${place}: a cluster in remote cannot also be the home or in clusters`);
  }
  return peers.map((cluster) => {
    const mode = remote.includes(cluster) ? etcd.replicaMode.remote : request.mode;
    const others = peers.filter((name) => name !== cluster);
    const own = { ...request, mode, peers: others, replacesPeers: true };
    return { cluster, prefix: words.prefix, request: own };
  });
}

function assertDisjoint(steps: readonly Step[], file: string): void {
  for (const [cluster, own] of Map.groupBy(steps, (step) => step.cluster)) {
    const prefixes = own.map(({ prefix }) => prefix).toSorted();
    const index = prefixes.findIndex((prefix, at) => prefixes[at + 1]?.startsWith(prefix) === true);
    if (index < 0) continue;
    throw usage(`${file}: ${prefixes[index]} and ${prefixes[index + 1]} overlap in ${cluster}`);
  }
}

function textsOf(fields: Fields, place: string): (name: string) => string | undefined {
  return (name) => {
    const value = fields[name];
    if (value === undefined || typeof value === "string") return value;
    throw usage(`${place}.${name} must be a text in quotes`);
  };
}

function namesOf(json: unknown, place: string): readonly string[] {
  if (json === undefined) return [];
  if (Array.isArray(json) && json.every((name) => typeof name === "string")) return json;
  throw usage(`${place}: clusters and remote must be lists of names`);
}

function located<Value>(place: string, read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    throw error instanceof CommandError ? usage(`${place}: ${error.message}`) : error;
  }
}
