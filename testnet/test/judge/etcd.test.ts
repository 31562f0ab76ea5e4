/**
 * Compares the data API with etcd's: etcdctl must show the same output for both. Needs etcd 3.6 and
 * its etcdctl (`testnet/tools/install-programs.sh`).
 */
import assert from "node:assert/strict";
import type { SpawnSyncReturns } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { findEtcd } from "#processes";
import { ask, type Asking } from "./etcd/ask.ts";
import { transcriptOf, type Case, type Step } from "./etcd/case.ts";
import { anyMemberCases, authCases, clusterCases } from "./etcd/cluster-cases.ts";
import { compactionCases, keyCases, quickKeyCases } from "./etcd/key-cases.ts";
import { startShards } from "./etcd/shards.ts";
import { startOriginal, startOurs, type OurSide, type Side } from "./etcd/side.ts";
import { isLong } from "../../../chain/test/sized.ts";

const programs = findEtcd();
const missing =
  programs === undefined ? " (skipped: no etcd 3.6; run testnet/tools/install-programs.sh)" : "";

const perfCase = {
  claim: "check perf, of a small load for a minute",
  steps: ["check perf --load=s"],
};
const dataCases = [...keyCases, ...clusterCases, ...(isLong ? [perfCase] : []), ...compactionCases];
const threeNodeCases = [...quickKeyCases, ...anyMemberCases, ...compactionCases];

/** Gives both sides, once they run. */
type Beside<Ours = OurSide> = () => Asking & { readonly side: Ours };

const startOne = (): Promise<OurSide> => startOurs({ isCacheTiny: true });

function describeBeside<Ours extends OurSide>(
  [title, start]: readonly [string, () => Promise<Ours>],
  define: (beside: Beside<Ours>) => void,
): void {
  describe(`${title}${missing}`, function () {
    const sides: Side[] = [];
    let ours: Ours | undefined;
    const folder = mkdtempSync(join(tmpdir(), "judge-etcdctl-"));

    before(async function () {
      if (programs === undefined) {
        assert.notEqual(process.env["CI"], "true", "etcd 3.6 must be there under CI=true");
        this.skip();
        return;
      }
      ours = await start();
      sides.push(ours);
      sides.push(await startOriginal(programs.etcd));
    });

    after(async () => {
      await Promise.all(sides.map((side) => side.stop()));
      rmSync(folder, { recursive: true, force: true });
    });

    define(() => {
      const [, original] = sides;
      assert.ok(programs !== undefined && ours !== undefined && original !== undefined);
      return { etcdctl: programs.etcdctl, side: ours, other: original, folder };
    });
  });
}

function itAnswersAlike(beside: () => Asking, cases: readonly Case[]): void {
  for (const { claim, steps } of cases) {
    it(`answers alike: ${claim}`, () => assertAlike(beside(), steps));
  }
}

async function assertAlike(asking: Asking, steps: readonly Step[]): Promise<void> {
  const turned = { ...asking, side: asking.other, other: asking.side };
  const answers = await Promise.all([ask(asking, steps), ask(turned, steps)]);
  const [shown, expected] = answers.map(transcriptOf);
  assert.equal(shown, expected);
}

/** Of a command that must succeed. */
async function outputOf(asking: Asking, command: string): Promise<string> {
  const [shown] = await ask(asking, [command]);
  assert.ok(shown !== undefined);
  assert.equal(shown.exitCode, 0, shown.errors);
  return shown.output;
}

function assertDone({ status, stderr }: SpawnSyncReturns<string>): void {
  assert.equal(status, 0, stderr);
}

function itRestores(beside: Beside): void {
  it("restores what `etcdctl snapshot save` wrote: keys, their history and users", async () => {
    const asking = beside();
    const { network } = asking.side;
    await assertAlike(asking, ["put saved 1", "put saved 2", "snapshot save $FILE.db"]);
    await outputOf(asking, "put unsaved 1");
    assertDone(network.testnet("kill", "c0n0"));
    const file = join(asking.folder, "ours.db");
    // etcd is not restored, so both must continue from the same revision.
    assertDone(network.pyralogd(0, "cluster", "restore", file, "--replace", "--bump-revision=0"));
    assertDone(network.testnet("restart", "c0n0"));
    // It serves keys once it has caught up with the chain.
    await outputOf(asking, "get saved --dial-timeout=60s --command-timeout=60s");
    await assertAlike(asking, [
      'get "" --prefix -w json',
      "get saved --rev=4",
      "user list",
      "role get reader",
    ]);
  });
}

/** etcd keeps one member: a client must not notice that our cluster has grown. */
function describeThreeNodes(beside: Beside): void {
  describe("grown to three nodes, and asked through a follower", () => {
    let endpoint = "";
    const follower = (): Asking => ({ ...beside(), side: { ...beside().side, endpoint } });

    before(async () => {
      for (let added = 0; added < 2; added++)
        assertDone(beside().side.network.testnet("add-node", "c0"));
      const rows = await statusRows(beside());
      assert.equal(rows.length, 3);
      endpoint = rows.find(({ isLeader }) => !isLeader)?.endpoint ?? "";
    });

    itAnswersAlike(follower, threeNodeCases);

    it("has three healthy members with the same keys", async () => {
      const health = await outputOf(follower(), "endpoint health --cluster -w json");
      assert.equal(health.match(/"health":true/g)?.length, 3);
      const hashes = (await outputOf(follower(), "endpoint hashkv --cluster -w json")).match(
        /"hash":\d+/g,
      );
      assert.equal(hashes?.length, 3);
      assert.equal(new Set(hashes).size, 1);
    });

    it("moves its leader", async () => {
      const rows = await statusRows(beside());
      const next = rows.find(({ isLeader }) => !isLeader) ?? assert.fail("nobody follows");
      const side = { ...beside().side, endpoint: rows.map((row) => row.endpoint).join(",") };
      await outputOf({ ...beside(), side }, `move-leader ${next.id}`);
      assert.equal((await statusRows(beside())).find(({ isLeader }) => isLeader)?.id, next.id);
    });
  });
}

async function statusRows(
  asking: Asking,
): Promise<readonly { endpoint: string; id: string; isLeader: boolean }[]> {
  const lines = (await outputOf(asking, "endpoint status --cluster")).trim().split("\n");
  return lines.map((line) => {
    const [url = "", id = "", ...rest] = line.split(", ");
    // Whether it leads is the first column that says true or false.
    const isLeader = rest.find((cell) => /^(?:true|false)$/.test(cell)) === "true";
    return { endpoint: new URL(url).host, id, isLeader };
  });
}

describe("the data API beside etcd 3.6", () => {
  it("is asked at least a hundred things", () => {
    assert.ok(dataCases.length + authCases.length >= 100);
    assert.ok(threeNodeCases.length >= 100);
  });

  describeBeside(["data", startOne], (beside) => itAnswersAlike(beside, dataCases));
  describeBeside(["users, then a backup", startOne], (beside) => {
    itAnswersAlike(beside, authCases);
    itRestores(beside);
    describeThreeNodes(beside);
  });
  describeBeside(["three shards", startShards], (beside) => {
    const throughShard = (): Asking => {
      const { side, ...asking } = beside();
      return { ...asking, side: { ...side, endpoint: side.shardEndpoint } };
    };
    // Only the root's member has the name of etcd's.
    const ofMembers = clusterCases.filter((one) => !anyMemberCases.includes(one));
    itAnswersAlike(throughShard, [...quickKeyCases, ...anyMemberCases]);
    itAnswersAlike(beside, ofMembers);
    itAnswersAlike(throughShard, compactionCases);
    for (const one of authCases) {
      // Each shard counts the changes of its copy of the users.
      const showsCount = JSON.stringify(one.steps).includes("auth status");
      itAnswersAlike(showsCount ? beside : throughShard, [one]);
    }
  });
});
