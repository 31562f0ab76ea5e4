import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { bytesFromText, emptyBytes, finish, latin1FromBytes } from "@pyralog/chain/base";
import { endless, keyspaceKeys, PageCache, spanOf, Versions } from "#cluster/mvcc";
import { readVersions } from "../../../../src/cluster/shards/moves/read-versions.ts";
import { Parts } from "../../../../src/federation/replication/parts.ts";

const readMs = 2;

/** A saved store whose keys were written out of order, on a disk that moves the clock. */
function aScatteredStore() {
  const [engine, disk] = [new Map<string, Uint8Array>(), { slowReads: 0 }];
  const getSync = (key: Uint8Array) => {
    disk.slowReads++;
    return engine.get(latin1FromBytes(key));
  };
  const [committed, cache] = [{ getSync }, new PageCache(64 * 1024, disk)];
  const versions = new Versions({ committed, cache, keys: keyspaceKeys, savesIndex: true });
  for (let at = 0; at < 4000; at++) {
    const name = at % 10 === 0 ? "0-hot" : String(1000 + ((at * 997) % 4000));
    const [key, value] = [spanOf(bytesFromText(name)), spanOf(new Uint8Array(400))];
    versions.put(name, { key, value, lease: 0n });
    versions.endRevision();
  }
  const { ahead, writes, saved } = versions.storage.takeWrites(true);
  for (const { key, value } of [...ahead, ...writes]) engine.set(latin1FromBytes(key), value);
  saved();
  return { versions, clock: { monotonicMs: () => disk.slowReads * readMs } };
}

describe("the source of a move on a slow disk", () => {
  for (const isCatchingUp of [false, true])
    it(`lets other clients in every few reads of ${isCatchingUp ? "changes" : "keys"}`, async () => {
      const { versions, clock } = aScatteredStore();
      const asked = {
        range: { from: "", to: endless },
        from: { isCatchingUp, key: emptyBytes, main: isCatchingUp ? 2 : 0, sub: 0, logs: [] },
        baseRevision: versions.revision,
        stableRevision: versions.revision,
        compactRevision: 0,
      };
      const pausesMs = [clock.monotonicMs()];
      const timers = { pause: async () => void pausesMs.push(clock.monotonicMs()) };
      const parts = Object.create(Parts.prototype, { given: { value: { clock, timers } } });
      const batch = await parts.inSlices(readVersions(versions, asked));
      pausesMs.push(clock.monotonicMs());
      const turnsMs = pausesMs.slice(1).map((ms, at) => ms - pausesMs[at]);
      assert.ok(turnsMs.length > 20 && Math.max(...turnsMs) <= 6 * readMs, turnsMs.join());
      assert.deepEqual(batch, finish(readVersions(versions, asked)));
    });
});
