import assert from "node:assert/strict";
import { latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { Pacing } from "../../../../src/cluster/drivers/upkeep/pacing.ts";
import { linkLimits } from "../../../../src/federation/replication/limits.ts";
import { putOf } from "../a-federation.ts";
import { threeShards } from "../commit/three-shards.ts";
import { clientOf } from "./a-client.ts";

/** Each text is a batch, and names its keys. */
function ingest(site, texts) {
  const client = BigInt(site.name.slice(1)) + 1n;
  const batches = texts.map((text, at) => {
    const puts = text.split(" ").map((name) => putOf(`${name}=v`));
    return etcd.PackedBatch.from({ client, sequence: BigInt(at + 1), puts });
  });
  return clientOf(site).stream("/Ingest", batches);
}

const namesOf = ({ puts }) => puts.map(({ key }) => latin1FromBytes(key).slice(3)).join(" ");

/** Gives the site a member's pacing. `steps` has its reads ahead and its proposals of batches. */
function paced({ backend, replicator }) {
  const { clock, timers } = replicator.sharding.links.parts.given;
  const checkpoints = { isSavingBehind: false };
  const others = { table: { isCongested: false }, syncs: { slowdown: 1 } };
  const pacing = new Pacing({ clock, timers, state: backend, checkpoints, ...others });
  const steps: string[] = [];
  const propose = backend.propose.bind(backend);
  Object.assign(backend, {
    pacing,
    readAhead: { prepare: async (batch) => void steps.push(`read ${namesOf(batch)}`) },
    propose(request) {
      if (request.bulkBatch !== undefined) steps.push(`write ${namesOf(request.bulkBatch)}`);
      return propose(request);
    },
  });
  const hold = (isHeld: boolean) => {
    checkpoints.isSavingBehind = isHeld;
    pacing.admitWaiting();
  };
  return { steps, hold, writes: () => steps.filter((step) => step.startsWith("write")) };
}

describe("bulk batches from another shard", () => {
  it(
    "wait for the pacing of the member that writes them, and are read ahead",
    threeShards(async ({ c0, c1, sleep }) => {
      const { steps, hold, writes } = paced(c1);
      hold(true);
      const stream = ingest(c0, ["b1", "b2", "b3"]);
      await sleep(linkLimits.pacedMsMax / 2);
      assert.deepEqual(steps, []);
      hold(false);
      await stream;
      assert.deepEqual(writes(), ["write b1", "write b2", "write b3"]);
      assert.deepEqual(steps.slice(0, 3), ["read b1", "write b1", "read b2"]);
    }),
  );

  it(
    "are written once and in order before their sender gives up",
    threeShards(async ({ c0, c1, world, sleep }) => {
      const { hold, writes } = paced(c1);
      hold(true);
      const names = Array.from({ length: 8 }, (_, at) => `b${at}`);
      const startMs = world.nowMs;
      await ingest(c0, names);
      assert.equal(Math.round((world.nowMs - startMs) / linkLimits.pacedMsMax), 1);
      hold(false);
      await sleep(100);
      assert.deepEqual(
        writes(),
        names.map((name) => `write ${name}`),
      );
    }),
  );

  it(
    "do not make two members wait for each other",
    threeShards(async ({ c1, c2, world, sleep }) => {
      const [, { hold }] = [paced(c1), paced(c2)];
      hold(true);
      const startMs = world.nowMs;
      const streams = [ingest(c1, ["d1", "d2", "d3"]), ingest(c2, ["b1", "b2", "b3"])];
      await sleep(100);
      hold(false);
      await Promise.all(streams);
      assert.ok(world.nowMs - startMs < linkLimits.pacedMsMax / 2);
    }),
  );

  it(
    "are read ahead by each shard if they span several",
    threeShards(async ({ c0, c1, c2 }) => {
      const sites = [paced(c1), paced(c2)];
      await ingest(c0, ["b1 d1 b2"]);
      assert.deepEqual(
        sites.map(({ steps }) => steps),
        [["read b1 b2"], ["read d1"]],
      );
    }),
  );
});
