/** A client of one node's whole data API. */
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClusterHandler } from "../../../../src/api/etcd/cluster-handler.ts";
import { methodsOf } from "../../../../src/api/etcd/etcd-server.ts";
import { guarded } from "../../../../src/api/etcd/guards.ts";
import { putOf } from "../a-federation.ts";
import { administer, keysOf } from "../commit/three-shards.ts";

export const nowSecondOf = ({ replicator }) =>
  Math.floor(replicator.sharding.links.parts.wallMs / 1000);

const encoded = ({ request }, fields) => request.encode({ ...request.empty(), ...fields });

const named = (name) => ({ ...etcd.authUserAddRequestWire.empty(), name, hashedPassword: name });

export function clientOf(site, credentials = {}) {
  const { token, user, floor, signal = new AbortController().signal } = credentials;
  const nowSecond = () => nowSecondOf(site);
  const handler = new ClusterHandler({ ...site, nowSecond });
  const methods = guarded(methodsOf(handler), handler);
  const methodOf = (name) => Object.entries(methods).find(([path]) => path.endsWith(name))[1];
  const header = (name) => ({ token, [etcd.revisionFloorHeader]: floor })[name];
  const caller = { commonName: user, requestBytes: 0, decodedBytes: 0, signal, header };

  async function call(name, fields = {}) {
    const method = methodOf(name);
    const { wires } = method;
    return wires.response.decode(await method.answer(encoded(wires, fields), caller));
  }

  /** `client.answers` grows until the stream ends. */
  async function stream(name, requests) {
    const answers = [];
    client.answers = answers;
    const method = methodOf(name);
    const { wires } = method;
    const left = requests.map((fields) => fields.bytes ?? encoded(wires, fields));
    const send = (given) =>
      Promise.resolve(
        void answers.push(wires.response.decode(typeof given === "function" ? given() : given)),
      );
    await method.serve({ ...caller, receive: () => Promise.resolve(left.shift()), send });
    return answers;
  }

  const client = {
    answers: [],
    call,
    stream,
    grant: async (id = 0n) => (await call("/LeaseGrant", { id, ttl: 600n })).id,
    revoke: (id) => call("/LeaseRevoke", { id }),
    renew: async (id) => (await stream("/LeaseKeepAlive", [{ id }]))[0].ttl,
    put: (record, lease = 0n) => call("/Put", { ...putOf(record), lease }),
    get: async (name) => (await call("/Range", keysOf(name))).kvs[0],
  };
  return client;
}

export function move(c0, [name, shard]) {
  return administer(c0, { action: "move", shard, prefix: bytesFromText(`/p/${name}`) });
}

/** Changes users through a node, as root. Resolves with the error's code, if any. */
export async function change(site, { username = "root", ...request }) {
  const header = { id: 0n, username, authRevision: site.backend.machine.auth.revision };
  return (await site.replicator.propose({ header, ...request })).error?.code;
}

/** Enables authentication. `ann` may use the keys from /p/a to /p/c, on c0 and c1. */
export async function addUsers(site) {
  const perm = { ...keysOf("a-c"), permType: etcd.permissionType.readwrite };
  const codes = [];
  for (const request of [
    { authUserAdd: named("root") },
    { authUserAdd: named("ann") },
    { authUserGrantRole: { user: "root", role: "root" } },
    { authRoleAdd: { name: "some" } },
    { authRoleGrantPermission: { name: "some", perm } },
    { authUserGrantRole: { user: "ann", role: "some" } },
    { authEnable: {} },
  ]) {
    codes.push(await change(site, request));
  }
  if (codes.some(Boolean)) throw new Error(codes.join());
}
