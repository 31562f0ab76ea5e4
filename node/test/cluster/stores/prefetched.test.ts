import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import fc from "fast-check";
import { describe, it } from "mocha";
import { GroupTable, prefetchLimits } from "#cluster/stores";

const keyOf = (number: number) => Uint8Array.of(number);
const keysUntil = (count: number) => Array.from({ length: count }, (_, at) => keyOf(at));

/** A table whose asynchronous calls each take two steps, which the test makes in any order. */
async function aTable() {
  const [values, steps] = [new Map<string, Uint8Array>(), []];
  const disk = { nowMs: 0, readMs: 0, reads: 0, failure: undefined };
  const inSteps = (work) =>
    new Promise((resolve, reject) => {
      steps.push(() => {
        const result = work();
        steps.push(() => (disk.failure === undefined ? resolve(result) : reject(disk.failure)));
      });
    });
  const engine = {
    get: () => Promise.resolve(undefined),
    scan: () => [],
    getSync: (key) => {
      disk.nowMs += disk.readMs;
      disk.reads++;
      return values.get(key.join());
    },
    getMany: (keys) => inSteps(() => keys.map((key) => values.get(key.join()))),
    write: (batch) =>
      inSteps(() => {
        for (const { key, value } of batch) values.set(key.join(), value);
      }),
  };
  const table = await GroupTable.open(engine, { monotonicMs: () => disk.nowMs });
  const step = async (at = 0) => {
    steps.splice(at % Math.max(1, steps.length), 1)[0]?.();
    await setImmediate();
  };
  const settle = async () => {
    while (steps.length > 0) await step();
  };
  const fill = (count: number, bytes = 1) => {
    void table.write(keysUntil(count).map((key) => ({ key, value: new Uint8Array(bytes) })));
    return settle();
  };
  return { table, disk, steps, step, settle, fill, ...table.reader() };
}

describe("prefetching from a table", () => {
  it("is due for a while after several slow reads, but not after one in ten", async () => {
    const { disk, getSync, prefetcher } = await aTable();
    for (let read = 0; read < 1000; read++) {
      disk.readMs = read % 10 === 0 ? 20 : 0.1;
      getSync(keyOf(0));
      assert.equal(prefetcher.isDue, false);
    }
    disk.readMs = 1;
    for (let read = 0; read < 8; read++) getSync(keyOf(0));
    assert.deepEqual([prefetcher.isDue, prefetcher.slowReads], [true, 108]);
    disk.nowMs += prefetchLimits.dueMs;
    assert.equal(prefetcher.isDue, false);
  });

  it("answers the reads that follow, each with a copy", async () => {
    const { disk, getSync, prefetcher, settle, fill } = await aTable();
    await fill(3);
    await Promise.all([prefetcher.fetch(keysUntil(4)), settle()]);
    getSync(keyOf(0)).fill(7);
    for (const key of keysUntil(3)) assert.deepEqual(getSync(key), Uint8Array.of(0));
    assert.deepEqual([disk.reads, prefetcher.has(keyOf(3))], [0, false]);
  });

  it("leaves threads for the log's sync, and keeps a bounded size", async () => {
    const { steps, step, prefetcher, fill } = await aTable();
    const [count, bytes] = [200, 256 * 1024];
    await fill(count, bytes);
    const fetched = keysUntil(count).map((key) => prefetcher.fetch([key]));
    for (; steps.length > 0; await step()) assert.ok(steps.length <= prefetchLimits.batchesMax);
    await Promise.all(fetched);
    const kept = keysUntil(count).filter((key) => prefetcher.has(key)).length;
    assert.ok(
      kept > 0 && kept <= prefetchLimits.keptBytesMax / bytes + prefetchLimits.batchKeysMax,
    );
  });

  it("keeps nothing after a failure, and works again afterwards", async () => {
    const { disk, prefetcher, settle, fill } = await aTable();
    await fill(1);
    for (const failure of [new Error("the disk failed"), undefined]) {
      disk.failure = failure;
      await Promise.all([prefetcher.fetch([keyOf(0)]), settle()]);
      assert.equal(prefetcher.has(keyOf(0)), failure === undefined);
    }
  });

  it("never hides a write that has ended, however the two overlap", async () => {
    const action = fc.tuple(fc.constantFrom("fetch", "write", "step", "step"), fc.nat(5));
    await fc.assert(
      fc.asyncProperty(fc.array(action, { maxLength: 60, size: "max" }), async (actions) => {
        const { table, step, getSync, prefetcher, fill } = await aTable();
        await fill(2);
        const [written, isWriting] = [
          [0, 0],
          [false, false],
        ];
        const write = async (at: number) => {
          isWriting[at] = true;
          await table.write([{ key: keyOf(at), value: Uint8Array.of(written[at] + 1) }]);
          [written[at], isWriting[at]] = [written[at] + 1, false];
        };
        for (const [kind, number] of actions) {
          if (kind === "fetch") void prefetcher.fetch([keyOf(number % 2)]);
          else if (kind === "step") await step(number);
          else if (isWriting[number % 2] === false) void write(number % 2);
          for (const at of [0, 1]) assert.ok(getSync(keyOf(at))[0] >= written[at]);
        }
      }),
    );
  });
});
