/** Nodes that share a real etcd, in process: crashes, etcd's limits, restores, the sign record. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, before, describe, it } from "mocha";
import { bytesFromText, emptyBytes, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  createEtcdClient,
  EtcdError,
  externalEtcdLimits,
  openEtcdMember,
  putOf,
  rangeMethod,
  rangeOf,
  txnMethod,
  type EtcdMember,
  type ExternalEtcd,
} from "@pyralog/node/cluster/external-etcd";
import type { FollowerParts } from "@pyralog/node/cluster/drivers";
import { EtcdSignRecord, foundGroup, signGroupLimits } from "@pyralog/node/failover";
import { openDisk, systemClock, systemEntropy, systemTimers } from "@pyralog/node/io";
import { AnEtcd, etcdctl, missing, requireEtcd, succeeds, until } from "./etcd-engine/an-etcd.ts";

const account = new Uint8Array(20).fill(1);
const metrics = { count: () => undefined, set: () => undefined, observe: () => undefined };
const etcdLimits = ["--max-txn-ops=32", "--max-request-bytes=200000"];

function aPart(id: number, success: readonly etcd.RequestOp[]): etcd.ChainPart {
  const txn = { compare: [], success, failure: [] };
  return { ...etcd.chainPartWire.empty(), id: BigInt(id), account, deadline: 50n, txn };
}

function puts(prefix: string, count: number): readonly etcd.RequestOp[] {
  return Array.from({ length: count }, (_, at) => putOf(`${prefix}${at}`, bytesFromText("sold")));
}

/** As the chain's follower does. */
function order(member: EtcdMember, height: Partial<etcd.ChainHeight>): Promise<unknown> {
  let group: FollowerParts["group"] | undefined;
  member.follow((parts) => {
    ({ group } = parts);
    return { heightDecided: () => undefined, tick: () => undefined };
  });
  const limits = { deadlineHeightsMax: 100n, accountKeysMax: 1000, isCurrent: true };
  const chainHeight = { ...etcd.chainHeightWire.empty(), ...limits, ...height };
  return group?.order({ chainHeight }) ?? assert.fail();
}

async function grant(member: EtcdMember, prefix: string): Promise<void> {
  const granted = { account, prefix: bytesFromText(prefix), isReadOnly: false };
  const answer = await member.propose({ changeGrant: { grant: granted, isRevoked: false } });
  assert.equal(answer.kind, "ok");
}

function votesOf({ machine }: EtcdMember): readonly string[] {
  return machine.across.waiting().map(({ isYes, reason }) => (isYes ? "yes" : reason));
}

/** Cuts the client off from its `count`-th transaction that changes the head. */
function crashAfter(client: ExternalEtcd, count: number): Promise<void> {
  const call = client.call.bind(client);
  let left = count;
  return new Promise((resolve) => {
    client.call = async (method, request) => {
      if (left > 0) {
        const response = await call(method, request);
        const text = textFromBytes(method.request.encode(request).map((byte) => byte % 128));
        if (method.path !== txnMethod.path || !text.includes("log/head") || --left > 0) {
          return response;
        }
      }
      resolve();
      throw new EtcdError({ code: "ETCD_UNREACHABLE", message: "crashed" });
    };
  });
}

describe(`nodes that share an etcd${missing}`, () => {
  const folder = mkdtempSync(join(tmpdir(), "judge-etcd-log-"));
  const closing: (() => Promise<void> | void)[] = [];
  const [said, failures]: [string[], unknown[]] = [[], []];
  const world = {
    clock: systemClock,
    timers: systemTimers,
    entropy: systemEntropy,
    log: { write: (_level: string, message: string) => void said.push(message) },
    failed: (error: unknown) => void failures.push(error),
  };
  let server: AnEtcd;

  before(async () => {
    requireEtcd(this);
    server = new AnEtcd(1, etcdLimits);
    await server.ready();
  });

  afterEach(async () => {
    await Promise.all(closing.splice(0).map(async (close) => close()));
    said.length = 0;
    assert.deepEqual(failures, []);
  });

  after(async () => {
    await server?.stop();
    rmSync(folder, { recursive: true });
  });

  function aClient(prefix: string): ExternalEtcd {
    const tls = { ca: undefined, cert: undefined, key: undefined };
    const access = { endpoints: server.urls, prefix, tls, user: undefined };
    return createEtcdClient({ ...world, access }, "the data");
  }

  async function aNode(name: string, txnOpsMax = 8): Promise<EtcdMember> {
    const [cluster = "", node = ""] = name.split(".");
    const prefix = `/${cluster}-own/`;
    const settings = { prefix, signPrefix: "/sign/", txnOpsMax, requestBytesMax: 1_572_864 };
    const [client, disk] = [aClient(prefix), await openDisk(join(folder, name))];
    const member = await openEtcdMember({ ...world, client, settings, disk, node });
    closing.push(() => member.stop().then(() => client.close()));
    return member;
  }

  async function recordsUnder(prefix: string): Promise<readonly etcd.KeyValue[]> {
    const client = aClient(prefix);
    const { kvs } = await client.call(rangeMethod, rangeOf({ from: prefix, to: `${prefix}~` }));
    client.close();
    return kvs;
  }

  const crashAt = async (step: number): Promise<void> => {
    const [first, second] = [await aNode(`c${step}.a`), await aNode(`c${step}.b`)];
    await grant(first, `/c${step}/`);
    const parts = [1, 2, 3].map((id) => aPart(id, puts(`/c${step}/${id}/`, 5)));
    await order(first, { height: 1n, parts });
    assert.deepEqual(votesOf(first), ["yes", "yes", "yes"]);
    // The leader's own first entries would count as steps.
    await until(() => first.status().leader !== 0n && second.status().leader !== 0n);
    await until(() => [first, second].every(({ machine }) => machine.features.level > 1));
    const outcomes = parts.map(({ id }) => ({ id, isCommitted: true }));
    const crashed = crashAfter(first.client, step);
    void order(first, { height: 2n, outcomes });
    await crashed;
    const late = await aNode(`c${step}.c`);
    await until(async () => {
      await order(step % 2 === 0 ? second : late, { height: 2n, outcomes });
      return (await recordsUnder(`/c${step}/`)).length === 15;
    });
    const records = await recordsUnder(`/c${step}/`);
    assert.deepEqual(new Set(records.map(({ version }) => version)), new Set([1n]));
    assert.equal(new Set(records.map(({ modRevision }) => modRevision)).size, 3);
    for (const member of [second, late, await aNode(`c${step}.d`)]) {
      await member.readBarrier();
      assert.deepEqual([member.machine.across.height, votesOf(member)], [2n, []]);
    }
  };

  it("applies commits once and atomically, after whichever step their node crashes", async () => {
    await Promise.all([1, 2, 3, 4, 5, 6].map((step) => crashAt(step)));
    assert.deepEqual(
      said.filter((line) => line.includes("around")),
      [],
    );
  });

  it("votes to abort what exceeds etcd's limits, whatever the settings say", async () => {
    const member = await aNode("limits.a", 128);
    await grant(member, "/");
    const lease = /lease (\w+)/.exec(await succeeds(etcdctl(server.endpoints, "lease grant 600")));
    await succeeds(etcdctl(server.endpoints, `put /limits/leased 1 --lease=${lease?.[1]}`));
    const parts = [
      puts("/limits/a/", 30),
      puts("/limits/b/", 31),
      puts("/limits/c/", 127),
      [putOf("/limits/d", new Uint8Array(200_000))],
      [putOf("/limits/leased", emptyBytes)],
      [putOf("/limits-own/log/head", emptyBytes)],
    ].map((success, at) => aPart(at + 1, success));
    await order(member, { height: 1n, parts });
    assert.deepEqual(votesOf(member), ["yes", "limits", "limits", "limits", "lease", "permission"]);
    await order(member, { height: 2n, outcomes: [{ id: 1n, isCommitted: true }] });
    assert.equal((await recordsUnder("/limits/a/")).length, 30);
  });

  it("charges a grant's price on every node", async () => {
    const [first, second] = [await aNode("priced.a"), await aNode("priced.b")];
    await until(() => [first, second].every(({ machine }) => machine.features.level > 1));
    const price = { payee: new Uint8Array(64).fill(1), amount: "5" };
    const granted = { account, prefix: bytesFromText("/priced/"), isReadOnly: false, price };
    await first.propose({ changeGrant: { grant: granted, isRevoked: false } });
    const parts = [undefined, "9", "10"].map((amount, at) => ({
      ...aPart(at + 1, puts(`/priced/${at}/`, 2)),
      payment: amount === undefined ? undefined : { ...price, amount, isOnlyPart: true },
    }));
    await order(first, { height: 1n, parts });
    await second.readBarrier();
    for (const member of [first, second]) {
      assert.deepEqual(votesOf(member), ["price", "price", "yes"]);
    }
    await order(second, { height: 2n, outcomes: [{ id: 3n, isCommitted: true }] });
    assert.equal((await recordsUnder("/priced/")).length, 2);
  });

  it("lets a part see the commit of its own height, and locks on every node", async () => {
    const [first, second] = [await aNode("same.a"), await aNode("same.b")];
    await grant(first, "/same/");
    await order(first, { height: 1n, parts: [aPart(1, puts("/same/", 1))] });
    const { value } = etcd.compareTarget;
    const key = bytesFromText("/same/0");
    const isSold = {
      ...etcd.compareWire.empty(),
      key,
      target: value,
      value: bytesFromText("sold"),
    };
    const part = { ...aPart(2, []), txn: { compare: [isSold], success: [], failure: [] } };
    await order(first, { height: 2n, outcomes: [{ id: 1n, isCommitted: true }], parts: [part] });
    assert.deepEqual(votesOf(first), ["yes"]);
    const locked = first.revision;
    const waiting = second.writeShared({ put: { ...etcd.putRequestWire.empty(), key } });
    await order(first, { height: 3n, outcomes: [{ id: 2n, isCommitted: false }] });
    const { revision } = (await waiting).header ?? assert.fail();
    const partsAt = async (at: bigint): Promise<number> => {
      const parts = {
        from: "/same-own/state/n/across/part/",
        to: "/same-own/state/n/across/part0",
      };
      return (await first.client.call(rangeMethod, rangeOf(parts, { revision: at }))).kvs.length;
    };
    assert.deepEqual([await partsAt(locked), await partsAt(revision)], [1, 0]);
  });

  const stopDuring = async (count: number): Promise<void> => {
    const member = await aNode(`stop${count}.a`);
    const { client } = member;
    const call = client.call.bind(client);
    const reached = Promise.withResolvers<void>();
    let [left, running, isStopped] = [count, 0, false];
    client.call = async (method, request) => {
      if (isStopped) throw new EtcdError({ code: "ETCD_UNREACHABLE", message: "stopped" });
      running++;
      if (--left === 0) reached.resolve();
      return call(method, request).finally(() => running--);
    };
    await reached.promise;
    await member.stop();
    isStopped = true;
    assert.equal(running, 0, `after request ${count}`);
    client.close();
    await assert.rejects(call(rangeMethod, rangeOf({ from: "a", to: "b" })), /closed/);
  };

  it("sends nothing more once it has stopped, whichever request was under way", async () => {
    await Promise.all([1, 2, 3, 4, 5, 6].map((count) => stopDuring(count)));
  });

  it("finds a write that went around the port while no node ran", async () => {
    const first = await aNode("down.a");
    await until(() => first.status().leader !== 0n);
    await grant(first, "/down/");
    await until(async () => (await recordsUnder("/down-own/checked")).length === 1);
    await first.writeShared({ put: putOf("/down/through", emptyBytes).requestPut });
    await closing.pop()?.();
    await succeeds(etcdctl(server.endpoints, "put /down/around 1"));
    const second = await aNode("down.a");
    await until(() => second.bypassCount > 0);
    assert.deepEqual([first.bypassCount, second.bypassCount], [0, 1]);
  });

  it("serves no key after etcd was set back, until it has followed the chain again", async () => {
    const first = await aNode("back.a", 32);
    await grant(first, "/back/");
    await order(first, { height: 1n });
    const snapshot = await recordsUnder("/back-own/");
    await order(first, { height: 2n });
    await closing.pop()?.();
    const success = snapshot.map(({ key, value }) => putOf(textFromBytes(key), value));
    const client = aClient("/");
    closing.push(() => client.close());
    await client.call(txnMethod, { compare: [], success, failure: [] });
    const second = await aNode("back.a", 32);
    const write = { put: putOf("/back/key", emptyBytes).requestPut };
    assert.equal(second.machine.across.checkFree(write)?.code, "CHAIN_BEHIND");
    assert.ok(second.machine.replicas.isRestored);
    await order(second, { height: 2n });
    assert.equal(second.machine.across.checkFree(write), undefined);
  });

  it("closes the sign record in under half of a node's time to stop, though etcd hangs", async () => {
    const client = aClient("/hung/");
    const polled = Promise.withResolvers<void>();
    client.call = () => new Promise(() => polled.resolve());
    let waitedMs = 0;
    const counted = (delayMs: number, task: () => void) => {
      waitedMs += delayMs;
      return systemTimers.after(0, task);
    };
    const [timers, disk] = [
      { ...systemTimers, after: counted },
      await openDisk(join(folder, "hung")),
    ];
    const parts = { ...world, timers, client, disk, metrics };
    const record = new EtcdSignRecord({ ...parts, node: "a", prefix: "/hung/" });
    await record.start(() => ({ height: 1n, peers: 1, signed: undefined, cluster: undefined }));
    await polled.promise;
    await record.close();
    assert.ok(waitedMs < 1000, `its timers add up to ${waitedMs} ms`);
  });

  it("shares a sign record that one member swaps, and that a loss does not reset", async () => {
    // A slow machine must not make a request time out.
    const timeouts = new Set<number>([
      signGroupLimits.requestMsMax,
      externalEtcdLimits.signCloseMsMax,
    ]);
    const timers = {
      ...systemTimers,
      after: (delayMs: number, task: () => void) =>
        systemTimers.after(timeouts.has(delayMs) ? 60_000 : delayMs, task),
    };
    const aSigner = async (node: string): Promise<EtcdSignRecord> => {
      const [client, disk] = [aClient("/sign/"), await openDisk(join(folder, `sign-${node}`))];
      const record = new EtcdSignRecord({
        ...world,
        timers,
        client,
        disk,
        metrics,
        node,
        prefix: "/sign/",
      });
      await record.start(() => ({ height: 1n, peers: 1, signed: undefined, cluster: undefined }));
      closing.push(() => record.close());
      return record;
    };
    const founded = { id: 1, generation: 7, seats: [], record: emptyBytes, floor: 5n };
    await foundGroup(await openDisk(join(folder, "sign-a")), founded);
    const first = await aSigner("a");
    await until(() => first.leads);
    const second = await aSigner("b");
    const expected = (await second.read())?.revision ?? assert.fail();
    assert.equal(second.floor, 5n);
    assert.equal((await first.swap({ expected, record: Uint8Array.of(1) })).kind, "swapped");
    assert.equal((await second.swap({ expected, record: Uint8Array.of(2) })).kind, "unavailable");
    await until(() => first.handOver("b") === "b" && second.leads);
    await first.close();
    await succeeds(etcdctl(server.endpoints, "del /sign/record"));
    const again = await aSigner("a");
    await until(async () => (await recordsUnder("/sign/election/nodes/")).length === 2);
    assert.equal(await again.read(), undefined);
  });
});
