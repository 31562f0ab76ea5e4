/** Reads `network.json`, which describes a local network in the home. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { parseJson, readInputFile } from "@pyralog/sdk/files";

export interface LocalNetwork {
  readonly rpc: string;
  readonly prefix: string;
}

/** Undefined where the home holds no local network with a chain. */
export function findLocalNetwork(home: string): LocalNetwork | undefined {
  const json = networkIn(home);
  const rpc = at(json, ["clusters", "0", "nodes", "0", "rpc"]);
  const prefix = at(json, ["prefix"]);
  return typeof rpc === "string" && rpc !== "" && typeof prefix === "string"
    ? { rpc, prefix }
    : undefined;
}

/** Whether the home holds a local network in the mode `single` or `federated`. */
export function isLocalWithoutChain(home: string): boolean {
  return ["single", "federated"].some((mode) => mode === at(networkIn(home), ["mode"]));
}

/** The data port of each cluster's first node, by cluster name. Earlier versions had none. */
export function localEndpoints(home: string): ReadonlyMap<string, string> {
  const clusters = ["clusters", "shards"].flatMap((name) => at(networkIn(home), [name]) ?? []);
  const pairs = clusters.flatMap((cluster) => {
    const [name, etcd] = [at(cluster, ["name"]), at(cluster, ["nodes", "0", "etcd"])];
    return typeof etcd === "string" ? [[String(name), etcd] as const] : [];
  });
  return new Map(pairs);
}

const listAt = (value: unknown, name: string): readonly unknown[] => {
  const list = at(value, [name]);
  return Array.isArray(list) ? list : [];
};

/** Every node with a data port, cluster by cluster. */
export function localNodes(
  home: string,
): readonly { readonly cluster: string; readonly etcd: string; readonly rpc: string }[] {
  return listAt(networkIn(home), "clusters").flatMap((cluster) =>
    listAt(cluster, "nodes").flatMap((node) => {
      const [name, etcd, rpc] = [at(cluster, ["name"]), at(node, ["etcd"]), at(node, ["rpc"])];
      return typeof etcd === "string" ? [{ cluster: String(name), etcd, rpc: String(rpc) }] : [];
    }),
  );
}

function networkIn(home: string): unknown {
  const path = join(home, "network.json");
  return existsSync(path) ? parseJson(readInputFile(path), path) : undefined;
}

function at(value: unknown, names: readonly string[]): unknown {
  let inner = value;
  for (const name of names) {
    inner = typeof inner === "object" && inner !== null ? Reflect.get(inner, name) : undefined;
  }
  return inner;
}
