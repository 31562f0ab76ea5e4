/** A history log's roots and proofs equal those of transparency-dev/merkle (testnet/tools). */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { before, describe, it } from "mocha";
import { hexFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { historyMethods } from "@pyralog/sdk/history-log";
import {
  enabling,
  erasing,
  Logged,
  prefix as key,
} from "../../../node/test/cluster/history/a-log.ts";
import { aPut } from "../../../node/test/cluster/mvcc/a-cluster.ts";

const cwd = fileURLToPath(new URL("../../tools/log-referee", import.meta.url));
const length = 1100;

/** All pairs of small sizes, and those around the powers of two. */
function pairs() {
  const edges = [64, 128, 256, 512, 1024].flatMap((edge) => [edge - 1, edge, edge + 1, edge + 16]);
  const sizes = [...Array.from({ length: 35 }, (_, at) => at + 1), ...edges, 777, length];
  return sizes.flatMap((size) => sizes.filter((one) => one <= size).map((first) => [first, size]));
}

describe("a history log, beside transparency-dev/merkle", () => {
  before(function findGo() {
    if (spawnSync("go", ["version"]).status !== 0 && process.env["CI"] !== "true") {
      this.skip(); // Go is not installed; under CI=true that is a failure.
    }
  });

  it("has the same roots, inclusion proofs and consistency proofs", async () => {
    const cluster = new Logged({ cacheBytes: 1e6 });
    cluster.tell(enabling());
    for (let at = 1; at < length; at++) {
      cluster.tell(at === 500 ? erasing("/p/3") : aPut(`/p/${at % 40}=${at}`));
      if (at % 333 === 0) cluster.save();
    }
    cluster.restart();
    const port = cluster.port();
    const [lines, ours] = [[], []];
    while (lines.length < length) {
      const page = await port.call(historyMethods.entries, { key, start: lines.length, limit: 0 });
      const leaves = page.records.map(({ entry }) => etcd.historyEntryWire.encode(entry));
      lines.push(...leaves.map((leaf) => `leaf ${hexFromBytes(leaf)}`));
    }
    for (const [from, size] of pairs()) {
      lines.push(`inclusion ${from - 1} ${size}`, `consistency ${from} ${size}`);
      for (const { proof } of [
        await port.call(historyMethods.inclusion, { key, index: from - 1, size }),
        await port.call(historyMethods.consistency, { key, from, size }),
      ]) {
        ours.push([proof.root, ...proof.path].map((hash) => hexFromBytes(hash)).join(" "));
      }
    }
    const options = { cwd, input: `${lines.join("\n")}\n`, encoding: "utf8", maxBuffer: 2 ** 24 };
    assert.deepEqual(ours, execFileSync("go", ["run", "."], options).trimEnd().split("\n"));
  });
});
