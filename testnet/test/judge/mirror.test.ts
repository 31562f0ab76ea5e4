/**
 * An unmodified `etcdctl make-mirror` copies data from our data API to etcd and back, at the same
 * time.
 */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { after, before, describe, it } from "mocha";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { dataMethods, DataNode } from "@pyralog/sdk/data";
import { findEtcd } from "#processes";
import { Running } from "./etcd/running.ts";
import { startOriginal, startOurs, type Side } from "./etcd/side.ts";

const programs = findEtcd();
const missing =
  programs === undefined ? " (skipped: no etcd 3.6; run testnet/tools/install-programs.sh)" : "";
/** More than etcdctl reads at once. */
const records = 2_300;

function etcdctl(side: Side, words: readonly string[]): Running {
  return new Running({
    command: words.join(" "),
    program: programs?.etcdctl ?? "",
    words,
    environment: { ETCDCTL_ENDPOINTS: side.endpoint },
  });
}

async function all(side: Side, prefix: string): Promise<string> {
  const { output, errors } = await etcdctl(side, ["get", prefix, "--prefix", "--hex"]).ended;
  assert.equal(errors, "");
  return output;
}

describe(`etcdctl make-mirror${missing}`, function () {
  const sides: Side[] = [];
  const mirrors: Running[] = [];

  before(async function () {
    if (programs === undefined) {
      assert.notEqual(process.env["CI"], "true", "etcd 3.6 must be there under CI=true");
      this.skip();
      return;
    }
    sides.push(await startOurs());
    sides.push(await startOriginal(programs.etcd));
  });

  after(async () => {
    for (const mirror of mirrors) mirror.interrupt();
    await Promise.all(mirrors.map(({ ended }) => ended));
    await Promise.all(sides.map((side) => side.stop()));
  });

  it("carries data both ways, and follows what changes", async () => {
    const [ours, original] = sides;
    assert.ok(ours !== undefined && original !== undefined);
    const ways = [
      { from: ours, to: original, prefix: "out/" },
      { from: original, to: ours, prefix: "in/" },
    ];
    for (const { from, prefix } of ways) await fill(from, prefix);
    for (const { from, to, prefix } of ways) {
      mirrors.push(etcdctl(from, ["make-mirror", `--prefix=${prefix}`, to.endpoint]));
    }
    const areAlike = async (): Promise<void> => {
      for (const { from, to, prefix } of ways) {
        const whole = await all(from, prefix);
        while ((await all(to, prefix)) !== whole) await sleep(200);
      }
    };
    await areAlike();
    for (const { from, prefix } of ways) {
      assert.equal((await all(from, prefix)).split("\n").length, 2 * records + 1);
      await etcdctl(from, ["put", `${prefix}7`, "changed"]).ended;
      await etcdctl(from, ["put", `${prefix}new`, "added"]).ended;
      await etcdctl(from, ["del", `${prefix}10`, `${prefix}20`]).ended;
    }
    await areAlike();
    for (const { to, prefix } of ways) {
      const { output } = await etcdctl(to, ["get", `${prefix}7`, "--print-value-only"]).ended;
      assert.equal(output, "changed\n");
    }
  });
});

/** Values of any bytes; no more at once than one connection may ask. */
async function fill(side: Side, prefix: string): Promise<void> {
  const node = new DataNode(side.endpoint);
  for (let first = 0; first < records; first += 100) {
    const puts = Array.from({ length: 100 }, (_, index) => {
      const key = bytesFromText(`${prefix}${first + index}`);
      const request = { ...etcd.putRequestWire.empty(), key, value: Uint8Array.of(index, 0, 255) };
      return node.call(dataMethods.put, request);
    });
    await Promise.all(puts);
  }
  node.close();
}
