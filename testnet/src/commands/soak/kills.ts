/** Over 200 `kill -9`s under load, measuring how soon the network and the victim recover. */
import { crashOften, RecordWrites, tinyCache } from "#scenarios";
import { onFleet } from "./on-fleet.ts";
import type { SoakOptions, SoakReport } from "./suite.ts";

const crashes = { anyone: 60, proposer: 40, everyone: 30 };
/** The default timeout_commit and timeout_propose, plus a second. */
const blockMsMax = 1_000 + 3_000 + 1_000;
const backMsMax = 20_000;

export async function soakKills({ seed, say }: SoakOptions): Promise<SoakReport> {
  let counts = "";
  const shape = { clusters: 4, settings: tinyCache, servesData: true };
  const failures = await onFleet(shape, async (fleet) => {
    fleet.start();
    await fleet.reach(2n);
    const records = new RecordWrites(fleet);
    const options = { seed, say, crashes, blockMsMax, backMsMax };
    const report = await crashOften(fleet, options).finally(() => records.end());
    await records.check();
    const { anyone, proposer, everyone } = crashes;
    counts =
      `${report.kills} kill -9: of any one ${anyone} times, of the proposer ${proposer}, ` +
      `of all four ${everyone} times and while they recovered; ` +
      "next block after a proposer's death within " +
      `${Math.ceil(report.blockMs)} ms, killed ones sign again within ` +
      `${Math.ceil(report.backMs)} ms; ${report.heights} heights, ` +
      `${report.acknowledged} payments and ${records.acknowledged} puts kept, ` +
      `${report.signatures} signatures`;
  });
  return { seeds: String(seed), counts, failures };
}
