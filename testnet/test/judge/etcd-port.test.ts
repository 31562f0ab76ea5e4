/** The data port of a real etcd and its replication with an embedded cluster, both in process. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { GrpcClient } from "@pyralog/grpc";
import { createProxyServer } from "@pyralog/node/api/etcd";
import {
  openEtcdMember,
  openExternal,
  operationOf,
  putOf,
  rangeMethod,
  rangeOf,
  singleKey,
  txnMethod,
} from "@pyralog/node/cluster/external-etcd";
import { Replicator } from "@pyralog/node/federation/replication";
import { openDisk, systemClock, systemEntropy, systemTimers } from "@pyralog/node/io";
import { MemoryClusterNetwork } from "../../src/simulator/ports/index.ts";
import * as pem from "../e2e/tls-certificates.ts";
import { startOriginal } from "./etcd/side.ts";
import { findEtcd } from "#processes";
import { LoneCluster } from "../kit/lone-cluster.ts";
import {
  AnEtcd,
  etcdctl,
  fails,
  missing,
  requireEtcd,
  succeeds,
  until,
} from "./etcd-engine/an-etcd.ts";

const { activeActive, activePassive } = etcd.replicaMode;
/** The certificate of the user mia. */
const own = { ca: pem.authority, cert: pem.clientCertificate, key: pem.clientKey };
const txnOf = (success: readonly etcd.RequestOp[]) => ({ compare: [], success, failure: [] });

const pairsOf = (kvs: readonly etcd.KeyValue[]): string =>
  kvs.map(({ key, value }) => `${textFromBytes(key)}=${textFromBytes(value)}`).join(" ");

describe(`the data port of an etcd${missing}`, () => {
  const folder = mkdtempSync(join(tmpdir(), "judge-etcd-port-"));
  const failures: unknown[] = [];
  const world = {
    clock: systemClock,
    timers: systemTimers,
    entropy: systemEntropy,
    log: { write: () => undefined },
    failed: (error: unknown) => void failures.push(error),
  };
  const network = new MemoryClusterNetwork(world);
  let server: AnEtcd;
  let embedded: LoneCluster;
  let peer: Replicator;
  let node: Awaited<ReturnType<typeof aNode>>;

  async function aNode(secured?: { readonly endpoints: string[]; readonly tls: typeof own }) {
    const tls = { ca: undefined, cert: undefined, key: undefined };
    const access = { endpoints: server.urls, prefix: "/own/", tls, user: undefined, ...secured };
    const entered = { id: "n", name: "n", address: "" };
    const { client, ids } = await openExternal({ ...world, access, node: entered });
    const settings = { ...access, signPrefix: "/sign/", txnOpsMax: 16, requestBytesMax: 131_072 };
    const disk = await openDisk(join(folder, secured ? "secured" : "plain"));
    const member = await openEtcdMember({ ...world, client, settings, disk, node: "n" });
    const joined = network.join(
      secured ? { id: "id-s", name: "s" } : { id: "id-etcd", name: "etcd" },
    );
    const replicator = new Replicator({ ...world, member, network: Promise.resolve(joined) });
    const port = createProxyServer({
      ...world,
      member,
      replicator,
      ids,
      host: "127.0.0.1",
      port: 0,
    });
    await port.listen();
    const url = `http://127.0.0.1:${port.address.port}`;
    const through = new GrpcClient({ url });
    const stop = async (): Promise<void> => {
      replicator.close();
      joined.leave();
      through.close();
      await Promise.all([port.close(), member.stop()]);
      client.close();
    };
    return { member, replicator, url, through, stop };
  }

  before(async () => {
    requireEtcd(this);
    server = new AnEtcd(1);
    embedded = new LoneCluster();
    const joined = Promise.resolve(network.join({ id: "id-embedded", name: "embedded" }));
    peer = new Replicator({ ...world, member: embedded, network: joined });
    await server.ready();
    node = await aNode();
  });

  after(async () => {
    peer?.close();
    await node?.stop();
    embedded?.stop();
    await server?.stop();
    rmSync(folder, { recursive: true });
    assert.deepEqual(failures, []);
  });

  async function share(prefix: string, more: Partial<etcd.ReplicaAddRequest>): Promise<void> {
    const request = {
      ...etcd.replicaAddRequestWire.empty(),
      prefix: bytesFromText(prefix),
      ...more,
    };
    await peer.admin.add({ ...request, peers: ["etcd"] });
    await node.replicator.admin.add({ ...request, peers: ["embedded"] });
  }

  /** Resolves with what both hold under the prefix, once that is the same and of so many keys. */
  async function converged(prefix: string, count: number): Promise<string> {
    const range = rangeOf({ from: prefix, to: `${prefix}~` });
    let held = "";
    await until(async () => {
      const { kvs } = await node.through.call(rangeMethod, range);
      const theirs = embedded.machine.range(range);
      held = pairsOf(kvs);
      return kvs.length === count && theirs.kind === "ok" && pairsOf(theirs.value.kvs) === held;
    });
    return held;
  }

  it("passes leases, locks, watches and members on", async () => {
    const [, lease] = (await succeeds(etcdctl(node.url, "lease grant 600"))).split(" ");
    assert.match(await succeeds(etcdctl(node.url, `lease keep-alive --once ${lease}`)), /600/);
    assert.match(await succeeds(etcdctl(node.url, "member list")), /started, m0/);
    assert.equal(await succeeds(etcdctl(node.url, "lock /mutex echo inside")), "inside\n");
    await fails(etcdctl(node.url, "put /plain 1 --lease=7"), /requested lease not found/);
  });

  it("takes a peer's transactions that exceed etcd's limits, and goes on after a restart", async () => {
    await share("/big/", { mode: activeActive });
    const value = bytesFromText("x".repeat(3000));
    const many = Array.from({ length: 100 }, (_, at) => putOf(`/big/${at}`, value));
    await peer.propose({ txn: txnOf([...many, putOf("/big/long", new Uint8Array(100_000))]) });
    await converged("/big/", 101);
    for (let round = 0; round < 3; round++) await peer.propose({ txn: txnOf(many.slice(0, 40)) });
    await succeeds(etcdctl(node.url, "del /big/9 --prefix"));
    await converged("/big/", 90);
    await node.stop();
    await peer.propose({ txn: txnOf([putOf("/big/1", bytesFromText("meanwhile"))]) });
    await succeeds(etcdctl(server.endpoints, "del /big/8 --prefix"));
    node = await aNode();
    await until(async () => (await converged("/big/", 79)).includes("/big/1=meanwhile"));
  });

  it("counts every increment of both sides once", async () => {
    await share("/count/", { mode: activeActive, type: etcd.replicaType.counter });
    const increment = { key: bytesFromText("/count/a"), delta: 1n };
    const sides = Array.from({ length: 40 }, (_, at) => (at % 2 === 0 ? peer : node.replicator));
    await Promise.all(sides.map((side) => side.update({ increment })));
    await until(async () => (await converged("/count/", 1)) === "/count/a=40");
    await fails(etcdctl(node.url, "put /count/a many"), /holds counters/);
  });

  it("swaps a passive copy's key by etcd's revision, and undoes a write around the port", async () => {
    await share("/copy/", { mode: activePassive });
    await succeeds(etcdctl(node.url, "put /copy/a 1"));
    const read = rangeOf(singleKey("/copy/a"));
    const [{ key, modRevision } = assert.fail()] = (await node.through.call(rangeMethod, read)).kvs;
    const swap = {
      compare: [{ ...etcd.compareWire.empty(), key, target: etcd.compareTarget.mod, modRevision }],
      success: [putOf("/copy/a", bytesFromText("2"))],
      failure: [operationOf({ requestRange: read })],
    };
    assert.equal((await node.through.call(txnMethod, swap)).succeeded, true);
    const { succeeded, responses } = await node.through.call(txnMethod, swap);
    const { kvs } = await node.through.call(rangeMethod, read);
    assert.deepEqual([succeeded, responses[0]?.responseRange?.kvs], [false, kvs]);
    const found = node.member.bypassCount;
    await succeeds(etcdctl(server.endpoints, "put /copy/a around"));
    await until(() => node.member.bypassCount === found + 1);
    assert.equal(await converged("/copy/", 1), "/copy/a=2");
  });

  const add = (prefix: string, mode: number): Promise<void> =>
    node.replicator.admin.add({
      ...etcd.replicaAddRequestWire.empty(),
      prefix: bytesFromText(prefix),
      peers: ["embedded"],
      mode,
    });

  it("refuses the mode remote, and a prefix over its own keys", async () => {
    await assert.rejects(add("/far/", etcd.replicaMode.remote), { code: "ENGINE_UNSUPPORTED" });
    await assert.rejects(add("/o", activeActive), /the node's own keys/);
  });

  it("refuses tables by name", async () => {
    const [request, response] = [etcd.tableRequestWire, etcd.tablesResponseWire];
    for (const name of ["Create", "List", "Find"]) {
      const method = { path: `/pyralog.cluster.v1.Tables/${name}`, request, response };
      await assert.rejects(node.through.call(method, request.empty()), /engine = "etcd": tables/);
    }
  });

  it("refuses a history by name", async () => {
    const [request, response] = [etcd.historyEnableRequestWire, etcd.historyResponseWire];
    const method = { path: "/pyralog.cluster.v1.History/Enable", request, response };
    await assert.rejects(node.through.call(method, request.empty()), /engine = "etcd": a history/);
  });

  it("refuses shards by name", async () => {
    const [request, response] = [etcd.shardRequestWire, etcd.shardsResponseWire];
    for (const name of ["Map", "Join", "List", "Add", "Move", "Remove"]) {
      const method = { path: `/pyralog.cluster.v1.Shards/${name}`, request, response };
      await assert.rejects(node.through.call(method, request.empty()), /engine = "etcd": shards/);
    }
  });

  it("relays a large response, as gRPC and as JSON", async () => {
    const value = new Uint8Array(100_000).fill(120);
    for (let at = 0; at < 30; at++)
      await node.through.call(txnMethod, txnOf([putOf(`/wide/${at}`, value)]));
    const range = rangeOf({ from: "/wide/", to: "/wide0" });
    assert.equal((await node.through.call(rangeMethod, range)).kvs.length, 30);
    const body = JSON.stringify({ key: btoa("/wide/"), range_end: btoa("/wide0") });
    const reply = await fetch(`${node.url}/v3/kv/range`, { method: "POST", body });
    assert.equal(JSON.parse(await reply.text()).kvs.length, 30);
  });

  function aFile(name: string, text: string): string {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  }

  it("never lends a client the user of the node's certificate", async () => {
    const original = await startOriginal(findEtcd()?.etcd ?? "", {
      "cert-file": aFile("server.pem", pem.serverCertificate),
      "key-file": aFile("server.key", pem.serverKey),
      "trusted-ca-file": aFile("ca.pem", own.ca),
      "client-cert-auth": "true",
      "bcrypt-cost": "4",
    });
    const endpoint = `https://${original.endpoint}`;
    const secured = await aNode({ endpoints: [endpoint], tls: own });
    const through = (words: string) => etcdctl(secured.url, words);
    try {
      const grant = {
        account: new Uint8Array(20),
        prefix: bytesFromText("/s/"),
        isReadOnly: false,
      };
      await secured.member.propose({ changeGrant: { grant, isRevoked: false } });
      const setUp = ["root", "mia"].flatMap((name) => [
        `user add ${name}:secret`,
        `user grant-role ${name} root`,
      ]);
      for (const words of ["put /s/a 1", ...setUp, "auth enable"]) await succeeds(through(words));
      for (const words of ["get /s/a", "put /s/a 2", "put /plain 2"]) {
        await fails(through(words), /user name is empty/);
      }
      const createRequest = { ...etcd.watchCreateRequestWire.empty(), key: grant.prefix };
      const watch = {
        path: "/etcdserverpb.Watch/Watch",
        request: etcd.watchRequestWire,
        response: etcd.watchResponseWire,
      };
      for await (const { canceled } of secured.through.follow(watch, {
        ...watch.request.empty(),
        createRequest,
      })) {
        assert.equal(canceled, true);
        break;
      }
      await fails(through("user list"), /user name is empty/);
      const large = txnOf([putOf("/plain", new Uint8Array(100_000))]);
      await assert.rejects(secured.through.call(txnMethod, large), /user name is empty/);
      await succeeds(through("--user=root:secret put /s/a 3"));
    } finally {
      await secured.stop();
      await original.stop();
    }
  });
});
