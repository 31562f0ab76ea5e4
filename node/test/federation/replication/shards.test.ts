import assert from "node:assert/strict";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { rangeOfPrefix, replicasRestoredNote, shardCommandWire } from "#cluster/replicas";
import { federated, keyOf, prefix, putOf, puts } from "./a-federation.ts";

function ask(site, [action, shard = "", moved = "", isDryRun = false, isForced = false]) {
  return site.replicator.sharding.administer(action, {
    ...etcd.shardRequestWire.empty(),
    shard,
    prefix: bytesFromText(moved),
    isDryRun,
    isForced,
  });
}

/** c0 is the root, and /p/ with the key `a` has moved from it to c1. */
function sharded(test) {
  return federated(async (federation) => {
    const { c0, c1, c2 } = federation;
    await c0.put("a=1");
    for (const site of [c1, c2]) {
      await site.replicator.sharding.join("c0");
      await ask(c0, ["add", site.name]);
    }
    await ask(c2, ["move", "c1", "/p/"]);
    await test(federation);
  });
}

/** Sets the marker that a restore leaves, which the next entry acts on. */
async function markRestored({ backend }) {
  backend.machine.load([replicasRestoredNote.key, replicasRestoredNote.value]);
  backend.machine.replicas.loaded();
  await backend.propose({ id: 1n });
}

function adopt(site, change) {
  const { self, map: old } = site.replicator.sharding.described;
  const map = { ...old, ...change(old) };
  return site.command({ shard: { ...shardCommandWire.empty(), self, map, isCopy: true } });
}

const transferAt = ({ backend }) => backend.machine.shards.moves.transfer;
const isServedBy = ({ backend }) =>
  backend.machine.replicas.routes.shards.owns(rangeOfPrefix("/p/"));

describe("shards", () => {
  it(
    "take IDs from the root alone",
    sharded(async ({ c0, c1 }) => {
      const asked = { kind: etcd.idKind.session, count: 10 };
      const first = await c0.backend.allocateIds(asked);
      const forwarded = await c1.replicator.sharding.allocateIds(asked);
      assert.ok(forwarded >= first + 10n);
      assert.ok((await c0.backend.allocateIds(asked)) >= forwarded + 10n);
    }),
  );

  it(
    "store a key once, and serve it at every shard",
    sharded(async ({ c0, c1, c2, sites }) => {
      await c2.put("b=2");
      await c1.put("/other=3");
      for (const site of sites) assert.deepEqual(await site.records(), ["a=1", "b=2"]);
      const { loads } = await ask(c0, ["list"]);
      assert.deepEqual(
        loads.map(({ prefixes }) => prefixes.map(({ keys }) => keys)),
        [[1], [2], []],
      );
      assert.deepEqual(
        sites.flatMap(({ status }) => status ?? []),
        [],
      );
    }),
  );

  it(
    "name the shards that a lease spans, until all are upgraded",
    federated(
      async ({ c0, c1, until }) => {
        await c1.replicator.sharding.join("c0");
        await ask(c0, ["add", "c1"]);
        await c1.backend.propose({ leaseGrant: { id: 7n, ttl: 600n } });
        const put = () => c1.putWith({ ...putOf("a=2"), lease: 7n });
        await assert.rejects(put(), { code: "SHARDS_SPANNED", message: /upgrade all shards/ });
        c1.upgrade();
        await until(() => c1.replicator.sharding.described.map.isUnified);
        await put();
      },
      { old: ["c1"] },
    ),
  );

  it(
    "split a prefix, join it again, and remove only an empty shard",
    sharded(async ({ c0, c2 }) => {
      await c0.put("hot/x=2");
      await ask(c0, ["move", "c2", "/p/hot/"]);
      assert.deepEqual(await c0.records(), ["a=1", "hot/x=2"]);
      await assert.rejects(ask(c0, ["remove", "c2"]), /still owns \/p\/hot\//);
      await ask(c0, ["move", "c1", "/p/hot/"]);
      await ask(c0, ["remove", "c2"]);
      assert.deepEqual(await c0.records(), ["a=1", "hot/x=2"]);
      await assert.rejects(c2.put("a=3"), { code: "SHARD_UNLISTED" });
    }),
  );

  it(
    "replace the keys that a restored shard still has of a prefix that moves back",
    federated(async ({ c0, c1, until }) => {
      await c0.put("a=stale");
      await c0.put("deleted=stale");
      await c0.put("/other=kept");
      await c1.replicator.sharding.join("c0");
      await ask(c0, ["add", "c1"]);
      // A restored root copies the newer map, and has not seen the move.
      const { self, map: old } = c0.replicator.sharding.described;
      const map = { ...old, version: old.version + 5, assignments: [{ prefix, shard: "id-c1" }] };
      await c0.command({ shard: { ...shardCommandWire.empty(), self, map, isCopy: true } });
      await until(() => c1.replicator.sharding.described.map.version >= map.version);
      await c0.put("a=live");
      await ask(c0, ["move", "c0", "/p/"]);
      assert.deepEqual(await c0.records(), ["a=live"]);
      assert.deepEqual((await c0.get("/other")).value, bytesFromText("kept"));
    }),
  );

  it(
    "keep a prefix that a restored root does not know of, while they are cut off from it",
    sharded(async ({ c0, c1, network, isolate, until }) => {
      isolate(c1);
      const later = { prefix: bytesFromText("/q/"), shard: "id-c1" };
      await adopt(c1, ({ version, assignments }) => ({
        version: version + 2,
        assignments: [...assignments, later],
      }));
      await c1.put("/q/a=only copy");
      await markRestored(c0);
      const { shards } = c0.backend.machine.replicas.routes;
      await until(() => shards.state.unheard.length === 1);
      const refusal = { code: "SHARD_UNHEARD", message: /start or restore c1; .* shard skip$/ };
      await assert.rejects(ask(c0, ["move", "c2", "/r/"]), refusal);
      await assert.rejects(ask(c0, ["move", "c0", "/p/"]), refusal);
      for (const name of ["c1", "c2"]) await assert.rejects(ask(c0, ["remove", name]), refusal);
      await assert.rejects(c0.put("/q/a=would vanish"), refusal);
      await assert.rejects(c0.txn({ success: puts("/q/a=would vanish") }), refusal);
      await assert.rejects(c0.delete("/q/a"), refusal);
      assert.deepEqual((await ask(c0, ["list"])).unheard, ["id-c1"]);
      network.heal();
      await until(() => shards.state.unheard.length === 0);
      await ask(c0, ["move", "c2", "/r/"]);
      await ask(c0, ["move", "root", "/q/"]);
      assert.deepEqual((await c0.get("/q/a")).value, bytesFromText("only copy"));
    }),
  );

  it(
    "let a restored root go on without a shard that is lost",
    sharded(async ({ c0, c2, isolate, until }) => {
      isolate(c2);
      await markRestored(c0);
      await until(() => c0.backend.machine.replicas.routes.shards.state.unheard.length === 1);
      await assert.rejects(ask(c0, ["skip", "c1"]), /not waiting for c1/);
      await ask(c0, ["skip", "c2"]);
      await c0.put("/other=2");
      await ask(c0, ["remove", "c2"]);
      await ask(c0, ["move", "c0", "/p/"]);
      assert.deepEqual(await c0.records(), ["a=1"]);
    }),
  );

  it(
    "give up the prefixes of a lost shard only by force, and keep those inside them",
    sharded(async ({ c0, c1, c2, isolate }) => {
      const force = (name, isDryRun = false) => ask(c0, ["remove", name, "", isDryRun, true]);
      await c0.put("root/x=1");
      await c0.put("other/x=2");
      await ask(c0, ["move", "root", "/p/root/"]);
      await ask(c0, ["move", "c2", "/p/other/"]);
      await assert.rejects(force("c1"), /c1 answers/);
      await assert.rejects(force("c0"), /is the root/);
      isolate(c1);
      await assert.rejects(ask(c0, ["remove", "c1"]), /restore its backup; .* --force/);
      assert.equal((await force("c1", true)).map.shards.length, 3);
      const { map } = await force("c1");
      assert.deepEqual(map.assignments, [{ prefix: keyOf("other/"), shard: "id-c2" }]);
      await c2.put("b=3");
      await ask(c0, ["move", "root", "/p/other/"]);
      await ask(c0, ["move", "c2", "/p/"]);
      assert.deepEqual(await c0.records(), ["b=3", "other/x=2", "root/x=1"]);
    }),
  );

  for (const [lost, survivor, when, kept] of [
    ["c2", "c1", "before the handover", ({ c1 }) => transferAt(c1) !== undefined],
    ["c2", "c1", "after the handover", ({ c1 }) => isServedBy(c1) === false],
    ["c1", "c2", "after the copy", ({ c2 }) => transferAt(c2)?.bytes > 0],
  ] as const) {
    it(
      `keep a moving prefix on ${survivor} when ${lost} is lost ${when}`,
      sharded(async (federation) => {
        const { c0, isolate, sleep } = federation;
        const moving = ask(c0, ["move", "c2", "/p/"]).catch((error) => error);
        while (!kept(federation)) await sleep(1);
        isolate(federation[lost]);
        federation[lost].stop();
        // Long enough for the move to fail, which must drop no copy.
        await sleep(when === "before the handover" ? 0 : 90_000);
        await assert.rejects(ask(c0, ["remove", lost]), /is moving; .* --force/);
        await assert.rejects(ask(c0, ["skip", lost]), /--force/);
        await ask(c0, ["remove", lost, "", true, true]);
        assert.equal(isServedBy(federation[survivor]), when === "before the handover");
        const { map } = await ask(c0, ["remove", lost, "", false, true]);
        assert.deepEqual(map.assignments, [{ prefix, shard: `id-${survivor}` }]);
        await moving;
        await c0.put("b=2");
        await ask(c0, ["move", "root", "/p/"]);
        assert.deepEqual(await c0.records(), ["a=1", "b=2"]);
      }),
    );
  }

  it(
    "end a move between two lost shards only when told that both are lost",
    sharded(async ({ c0, c1, c2, isolate, sleep }) => {
      const force = (name) => ask(c0, ["remove", name, "", false, true]);
      const failed = assert.rejects(ask(c0, ["move", "c2", "/p/"]), /given up/);
      while (transferAt(c2) === undefined) await sleep(1);
      isolate(c0);
      for (const site of [c1, c2]) site.stop();
      await assert.rejects(force("c2"), /start it, or, if it is lost too, run shard skip c1/);
      await ask(c0, ["skip", "c1"]);
      await failed;
      await force("c2");
      assert.equal((await force("c1")).map.shards.length, 1);
      await c0.put("b=2");
    }),
  );

  it(
    "serve reads but no write after their own restore, until the root has called",
    sharded(async ({ c0, c1, network, isolate }) => {
      isolate(c1);
      await markRestored(c1);
      await assert.rejects(c1.put("a=2"), { code: "SHARD_UNHEARD", message: /restore c0$/ });
      assert.deepEqual(await c1.records(), ["a=1"]);
      network.heal();
      await ask(c0, ["move", "c1", "/q/"]);
      await c1.put("a=2");
      assert.deepEqual(await c0.records(), ["a=2"]);
    }),
  );

  for (const name of ["c0", "c2"]) {
    it(
      `refuse a prefix that moved to ${name} after its backup, until its keys are given up`,
      sharded(async (federation) => {
        const { c0, c1, sites, network, isolate, until } = federation;
        const restored = federation[name];
        await ask(c0, ["move", name, "/kept/"]);
        await c0.put("/kept/a=1");
        isolate(restored);
        await markRestored(restored);
        // The others know of a move that the backup does not.
        const others = name === "c0" ? [] : [bytesFromText("/kept/"), prefix];
        const assignments = others.map((one) => ({ prefix: one, shard: "id-c2" }));
        await adopt(name === "c0" ? c1 : c0, ({ version }) => ({
          version: version + 9,
          assignments,
        }));
        network.heal();
        const { shards } = restored.backend.machine.replicas.routes;
        await until(() => shards.state.unheard.length === 0);
        await ask(c0, ["move", "c1", "/q/"]);
        const message = new RegExp(`before /p/ moved to it; restore .* shard skip ${name} `);
        const refusal = { code: "SHARD_KEYS_MISSING", message };
        assert.equal((await ask(c1, ["skip", name, "", true])).loads[0].isReachable, true);
        for (const site of sites) {
          await assert.rejects(site.records(), refusal);
          await assert.rejects(site.put("b=2"), refusal);
        }
        await assert.rejects(ask(c0, ["move", "c1", "/p/"]), {
          code: "SHARD_MOVE_FAILED",
          message,
        });
        assert.deepEqual((await c1.get("/kept/a")).value, bytesFromText("1"));
        await ask(c1, ["skip", name]);
        await c1.put("b=2");
        assert.deepEqual(await c0.records(), ["b=2"]);
      }),
    );
  }

  it(
    "serve what a restored shard had when it missed only the moves of others",
    sharded(async ({ c0, c1, c2, network, isolate }) => {
      isolate(c1);
      await markRestored(c1);
      await ask(c0, ["move", "c2", "/q/"]);
      network.heal();
      await ask(c0, ["move", "c1", "/r/"]);
      assert.deepEqual(await c2.records(), ["a=1"]);
      await assert.rejects(ask(c0, ["skip", "c1"]), /not waiting for c1/);
    }),
  );

  it(
    "check a dry run against the map, and change nothing",
    sharded(async ({ c0 }) => {
      const { version } = c0.replicator.sharding.described.map;
      await assert.rejects(ask(c0, ["move", "nosuch", "/p/", true]), /no shard is named/);
      await assert.rejects(ask(c0, ["remove", "c1", "", true]), /still owns/);
      await ask(c0, ["move", "c2", "/p/", true]);
      assert.equal((await ask(c0, ["remove", "c2", "", true])).map.version, version);
    }),
  );

  for (const [title, rootVersion] of [
    ["give a root from before they were added their map", 0],
    ["are not added again by a root whose map has passed theirs", 7],
  ]) {
    it(
      title,
      federated(async ({ c0, c1 }) => {
        const shards = [c0, c1].map(({ name }) => ({ id: `id-${name}`, name, endpoints: [] }));
        await c1.replicator.sharding.join("c0");
        await adopt(c1, () => ({ version: 5, shards, assignments: [{ prefix, shard: "id-c1" }] }));
        await assert.rejects(c1.put("a=1"), { code: "SHARD_KEYS_MISSING" });
        await c1.command({ shard: { ...shardCommandWire.empty(), acceptsLoss: true } });
        await c1.put("a=1");
        const map = { ...etcd.shardMapWire.empty(), version: rootVersion, shards: [shards[0]] };
        await c0.command({
          shard: { ...shardCommandWire.empty(), self: "id-c0", map, isCopy: true },
        });
        const added = ask(c0, ["add", "c1"]);
        await (rootVersion === 0 ? added : assert.rejects(added, /owns prefixes/));
        assert.deepEqual(await (rootVersion === 0 ? c0 : c1).records(), ["a=1"]);
      }),
    );
  }

  for (const isUnified of [false, true]) {
    it(
      `are not added again over the root's later writes, if ${isUnified ? "" : "not "}unified`,
      federated(async ({ c0, c1 }) => {
        const shards = [c0, c1].map(({ name }, slot) => ({
          id: `id-${name}`,
          name,
          endpoints: [],
          slot,
        }));
        const assignments = [{ prefix, shard: "id-c1" }];
        await c1.replicator.sharding.join("c0");
        await adopt(c1, () => ({ version: 5, shards, assignments, isUnified }));
        while (c0.backend.machine.revision <= c1.backend.machine.revision) await c0.put("a=new");
        await assert.rejects(ask(c0, ["add", "c1"]), /c1 is a former shard.* \/p\/ since/);
        assert.deepEqual(await c0.records(), ["a=new"]);
      }),
    );
  }

  it(
    "copy the root's users, and refuse to change them",
    sharded(async ({ c0, c1, until }) => {
      const authUserAdd = {
        ...etcd.authUserAddRequestWire.empty(),
        name: "ann",
        hashedPassword: btoa("x"),
      };
      assert.equal((await c1.backend.propose({ authUserAdd })).error.code, "SHARD_NOT_ROOT");
      await c0.backend.propose({ authUserAdd });
      await until(() => c1.backend.machine.auth.hashedPasswordOf("ann") !== undefined);
    }),
  );

  it(
    "are made only of empty clusters that agree",
    federated(async ({ c0, c1 }) => {
      await assert.rejects(ask(c0, ["add", "c1"]), /has not joined/);
      await c1.put("a=1");
      await assert.rejects(c1.replicator.sharding.join("c0"), /must have no keys/);
    }),
  );
});
