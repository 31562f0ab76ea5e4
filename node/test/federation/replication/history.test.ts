import assert from "node:assert/strict";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { enableHistory, fetchLog, historyMethods, proveChange } from "@pyralog/sdk/history-log";
import { rangeFromSpan } from "#cluster/replicas";
import { assertAudited, storyOf } from "../../cluster/history/a-log.ts";
import { anOutcome } from "../../cluster/machine/cross-cluster/a-height.ts";
import {
  activeActive,
  activePassive,
  federated,
  keyOf,
  puts,
  putOf,
  remote,
} from "./a-federation.ts";
import { chained, transfer } from "./commit/chained.ts";
import { administer, del, put, threeShards } from "./commit/three-shards.ts";
import { addUsers, clientOf, move } from "./leases/a-client.ts";

function portOf(site, user?: string) {
  const client = clientOf(site, { user });
  return { call: ({ path }, request) => client.call(path, request) };
}

const listed = async (port) =>
  (await port.call(historyMethods.list, {})).logs.map(({ shard }) => shard);
const eraseAt = (port) => port.call(historyMethods.erase, { key: keyOf("a") });
const enable = (port, name) => enableHistory(port, { prefix: keyOf(name) });

describe("a history on shards", () => {
  it(
    "names the user of a write through any node",
    threeShards(async ({ c0, c1, c2, sleep }) => {
      await c1.add({
        prefix: keyOf("b/"),
        peers: ["c2"],
        mode: activeActive,
        type: etcd.replicaType.counter,
      });
      await addUsers(c0);
      const [root, ann] = [portOf(c2, "root"), clientOf(c0, { user: "ann" })];
      await enable(root, "b");
      await ann.put("b=1");
      await ann.call("/Txn", { success: [put("a=2"), put("b=2")] });
      const batches = [["b=3"], ["a=4", "b=4"]].map((records, at) =>
        etcd.PackedBatch.from({ client: 5n, sequence: BigInt(at + 1), puts: records.map(putOf) }),
      );
      await ann.stream("/Ingest", batches);
      await ann.call("/Txn", { success: [del("a-b.")] });
      const lease = await ann.grant(17n);
      for (const record of ["a=5", "b=5"]) await ann.put(record, lease);
      await ann.revoke(lease);
      await ann.call("/Increment", { key: keyOf("b/n"), delta: 2n });
      await sleep(500);
      assert.deepEqual(await storyOf(root, "/p/b"), [
        ...[1, 2, 3, 4].map((value) => `put ${value} by client ann`),
        "delete by client ann",
        "put 5 by client ann",
        "delete by lease 0000000000000011 ann",
      ]);
      assert.deepEqual(await storyOf(root, "/p/b/n"), ["put 2 by client ann"]);
      await assertAudited(root, { prefix: keyOf("b") });
    }),
  );

  it(
    "lists through any node what the root knows of anchoring, for the logs that a user may read",
    threeShards(async ({ c0, c2 }) => {
      await addUsers(c0);
      const root = portOf(c0, "root");
      const logs = [await enable(root, "b"), await enable(root, "d")];
      c0.replicator.sharding.history.anchoring = logs.map(({ id }, at) =>
        Object.assign(etcd.historyAnchoringWire.empty(), { id, size: at + 1 }),
      );
      for (const [user, sizes] of Object.entries({ root: [1, 2], ann: [1] })) {
        const { anchoring } = await portOf(c2, user).call(historyMethods.list, {});
        assert.deepEqual(
          anchoring.map(({ size }) => size),
          sizes,
        );
      }
    }),
  );

  it(
    "is read with the key's permission, and changed by root alone",
    threeShards(async ({ c0, c2 }) => {
      await addUsers(c0);
      const [root, ann] = [portOf(c0, "root"), portOf(c2, "ann")];
      const perm = { key: keyOf("d1"), rangeEnd: new Uint8Array(), permType: 0 };
      await clientOf(c0, { user: "root" }).call("/RoleGrantPermission", { name: "some", perm });
      for (const name of ["b", "d"]) await enable(root, name);
      for (const name of ["d1=1", "d2=2"]) await clientOf(c0, { user: "root" }).put(name);
      assert.deepEqual([await listed(root), await listed(ann)], [["c1", "c2"], ["c1"]]);
      const { id } = await fetchLog(root, keyOf("d"));
      assert.deepEqual((await ann.call(historyMethods.list, {})).hidden, [id]);
      await proveChange(ann, { key: keyOf("d1") });
      const { changes, entries, erase, head, inclusion, consistency } = historyMethods;
      for (const [method, request] of [
        ...[changes, head, inclusion, consistency].map((one) => [one, { key: keyOf("d2") }]),
        [changes, { key: keyOf("d1"), rangeEnd: keyOf("d3") }],
        [entries, { key: keyOf("d1") }],
        [erase, { key: keyOf("b") }],
        [historyMethods.enable, { prefix: keyOf("a") }],
      ]) {
        await assert.rejects(ann.call(method, request), { code: "PERMISSION_DENIED" });
        await assert.rejects(portOf(c2).call(method, request), { code: "USER_EMPTY" });
      }
      const beyond = root.call(changes, { key: keyOf("b"), rangeEnd: keyOf("e") });
      await assert.rejects(beyond, { code: "HISTORY_INVALID" });
      await root.call(erase, { key: keyOf("d2") });
      assert.equal((await storyOf(root, "/p/d2")).at(-1), "erase by client root");
    }),
  );

  it(
    "moves whole with its prefix, there and back, beside writers",
    threeShards(async ({ c0, c1, c2, sleep }) => {
      const [port, prefix] = [portOf(c0), keyOf("b")];
      await move(c0, ["b5", "c2"]);
      await assert.rejects(enable(port, "b"), { code: "HISTORY_SPLIT", message: /c1, c2/ });
      await move(c0, ["b5", "c1"]);
      await enable(port, "b");
      const value = "v".repeat(2000);
      for (let round = 0; round < 6; round++) {
        await c1.txn({
          success: puts(...Array.from({ length: 100 }, (_, at) => `b${at}=${value}`)),
        });
      }
      await port.call(historyMethods.erase, { key: keyOf("b7") });
      await c0.replicator.propose({
        compaction: { revision: BigInt(c1.backend.machine.revision), physical: false },
      });
      const heads = [await fetchLog(port, prefix)];
      for (const name of ["b1", "b5"])
        await assert.rejects(move(c0, [name, "c2"]), /move all of \/p\/b/);
      const state = { isOver: false, written: 0 };
      const writing = (async () => {
        for (; !state.isOver; state.written++) {
          await c0.txn({ success: puts("a=1", "b1=1") });
          await sleep(5);
        }
      })();
      for (const shard of ["c2", "c1", "c0"]) {
        await move(c0, ["b", shard]);
        heads.push(await fetchLog(port, prefix));
        assert.equal(heads.at(-1).shard, shard);
      }
      await assertAudited(port, { prefix, heads });
      state.isOver = true;
      await writing;
      await sleep(1000);
      assert.equal((await fetchLog(port, prefix)).size, heads[0].size + state.written);
      assert.equal((await storyOf(port, "/p/b7"))[0], "put (erased) by client");
      for (const { machine } of [c1.backend, c2.backend]) {
        assert.equal(machine.history.bytes, 0);
        while (machine.clean(1000));
        const { writes } = machine.history.logs.takeWrites();
        assert.ok([...writes].every((write) => write.value === undefined));
      }
    }),
  );

  it(
    "is not cut by the balancer, and moves when its shard is drained",
    threeShards(async ({ c0, c1 }) => {
      const [port, prefix] = [portOf(c0), keyOf("b")];
      await move(c0, ["b5", "c1"]);
      await enable(port, "b");
      await c1.txn({ success: puts(...Array.from({ length: 100 }, (_, at) => `b${at}=1`)) });
      const { plan } = await administer(c0, { action: "balance" });
      const bounds = plan.flatMap(({ span }) => Object.values(rangeFromSpan(span)));
      assert.ok(bounds.every((bound) => bound <= "/p/b" || bound >= "/p/c"));
      const heads = [await fetchLog(port, prefix)];
      await administer(c0, { action: "remove", shard: "c1", drains: true });
      await assertAudited(port, { prefix, heads });
    }),
  );

  it(
    "names a cross-cluster transaction",
    chained(async ({ c0, block, vote, ended }) => {
      const port = portOf(c0);
      for (const name of ["a", "b"]) await enable(port, name);
      for (const [id, txn] of [
        [1, transfer],
        [2, { success: [put("a=3")] }],
      ]) {
        await vote(id, txn);
        await block({ outcomes: [anOutcome(id, true)] });
        await ended();
      }
      const story = ["existing 1 by cluster", "put 2 by transaction 1"];
      assert.deepEqual(await storyOf(port, "/p/b"), story);
      assert.deepEqual(await storyOf(port, "/p/a"), [...story, "put 3 by transaction 2"]);
    }),
  );

  it(
    "keeps a cluster from joining as a shard, and needs feature level 2",
    federated(
      async ({ c1, c2 }) => {
        await enable(portOf(c1), "a");
        await assert.rejects(c1.replicator.sharding.join("c0"), /no history log/);
        await assert.rejects(enable(portOf(c2), "a"), { code: "FEATURE_LEVEL_LOW" });
      },
      { old: ["c2"] },
    ),
  );
});

describe("a history of a replicated prefix", () => {
  it(
    "names the peer, at the home and at a copy, and is refused without a copy",
    federated(async ({ c0, c1, c2, share, settled }) => {
      await share([activePassive, activePassive, remote], { home: "c0" });
      const [home, copy] = [portOf(c0), portOf(c1)];
      for (const port of [home, copy]) await enableHistory(port, { prefix: bytesFromText("/p/") });
      await assert.rejects(enable(portOf(c2), ""), { code: "HISTORY_INVALID" });
      await c0.put("a=1");
      await c2.put("a=2");
      await settled();
      assert.deepEqual(await storyOf(home, "/p/a"), ["put 1 by client", "put 2 by peer id-c2"]);
      assert.deepEqual(await storyOf(copy, "/p/a"), ["put 1 by peer id-c0", "put 2 by peer id-c0"]);
      await assert.rejects(eraseAt(copy), { code: "REPLICA_NOT_HOME" });
      assert.equal((await eraseAt(home)).erasure.isReplicated, true);
      await settled();
      assert.equal((await eraseAt(copy)).erasure.isDeleted, false);
      for (const port of [home, copy]) await assertAudited(port);
    }),
  );
});
