import assert from "node:assert/strict";
import { shardReadLimits as limits } from "#federation/replication";
import { threeShards } from "../commit/three-shards.ts";
import { addUsers, clientOf } from "./a-client.ts";

async function put(site, { record, floor }) {
  return Number((await clientOf(site, { floor: String(floor) }).put(record)).header.revision);
}

describe("a client's revision floor", () => {
  it(
    "orders its writes to different shards, also without links between them",
    threeShards(async ({ c1, c2, network }) => {
      network.cut(() => true);
      let floor = 0;
      for (const name of "bbbddb") {
        const site = name === "b" ? c1 : c2;
        const revision = await put(site, { record: `${name}=1`, floor });
        assert.ok(revision > floor);
        floor = revision;
      }
    }),
  );

  it(
    "is believed beyond the allowance if a shard has reached it",
    threeShards(async ({ c0, c1, c2, network }) => {
      network.cut((one) => one === `id-${c0.name}`);
      await c1.backend.propose({
        revisionFloor: c1.backend.machine.revision + 9 * limits.floorStepMax,
      });
      const floor = await put(c1, { record: "b=1", floor: 0 });
      assert.ok((await put(c2, { record: "d=1", floor })) > floor);
    }),
  );

  it(
    "cannot use up the revision space",
    threeShards(async ({ c2, world, sleep }) => {
      const first = await put(c2, { record: "d=1", floor: 0 });
      let [last, count] = [first, 0];
      for (let step = 2 ** 52; step >= 1; step /= 2) {
        for (let repeat = 0; repeat < 3; repeat++, count++)
          last = await put(c2, { record: "d=1", floor: last + step });
        await sleep(100);
      }
      const earned =
        count * (limits.floorPerWrite + 512) + (world.nowMs / 1000) * limits.floorPerSecond;
      assert.ok(last - first <= earned, `${last - first} of ${earned}`);
    }),
  );

  it(
    "is refused if it is no revision, and ignored without a user",
    threeShards(async ({ c0, c2 }) => {
      for (const floor of ["", "-1", "1e9", "9999999999999999"]) {
        await assert.rejects(put(c2, { record: "d=1", floor }), { code: "REVISION_FLOOR_INVALID" });
      }
      await addUsers(c0);
      const floor = c2.replicator.revisionFloor + 1;
      await assert.rejects(put(c2, { record: "d=1", floor }), { code: "USER_EMPTY" });
      assert.ok(c2.replicator.revisionFloor < floor);
    }),
  );
});
