/**
 * `npm run soak -- NAME [--seed N]`: the long form of a suite. Records date, seeds, counts, commit
 * and result in the ledger, and exits 1 if an invariant is violated.
 */
import { randomInt } from "node:crypto";
import { Argument, Command, InvalidArgumentError } from "commander";
import { enterIntoLedger, presentCommit } from "./ledger.ts";
import { soakCeremony } from "./soak/ceremony.ts";
import { soakCluster, soakReplication, soakShards } from "./soak/cluster.ts";
import { soakCorruption } from "./soak/corruption.ts";
import { soakEndToEnd } from "./soak/e2e.ts";
import { soakFailover } from "./soak/failover.ts";
import { soakFailpoints } from "./soak/failpoints.ts";
import { soakFlood } from "./soak/flood.ts";
import { soakFuzz } from "./soak/fuzz.ts";
import { soakKills } from "./soak/kills.ts";
import { soakLarge } from "./soak/large.ts";
import { soakLeaders } from "./soak/leaders.ts";
import { soakLong } from "./soak/long.ts";
import { soakPlanted } from "./soak/planted.ts";
import { soakPowerCuts } from "./soak/powercut.ts";
import { soakProperties } from "./soak/properties.ts";
import { soakSimulator } from "./soak/sim.ts";
import { soakStake } from "./soak/stake.ts";
import { soakStark } from "./soak/stark.ts";
import { soakSync } from "./soak/sync.ts";
import { soakTotals } from "./soak/totals.ts";
import { soakTwins } from "./soak/twins.ts";
import { soakUpgrade } from "./soak/upgrade.ts";
import type { SoakOptions, SoakReport } from "./soak/suite.ts";

type Suite = (options: SoakOptions) => Promise<SoakReport>;

const suites: ReadonlyMap<string, Suite> = new Map([
  ["ceremony", soakCeremony],
  ["cluster", soakCluster],
  ["corruption", soakCorruption],
  ["e2e", soakEndToEnd],
  ["failover", soakFailover],
  ["failpoints", soakFailpoints],
  ["flood", soakFlood],
  ["fuzz", soakFuzz],
  ["kills", soakKills],
  ["large", soakLarge],
  ["leaders", soakLeaders],
  ["long", soakLong],
  ["planted", soakPlanted],
  ["powercut", soakPowerCuts],
  ["properties", soakProperties],
  ["replication", soakReplication],
  ["shards", soakShards],
  ["sim", soakSimulator],
  ["stake", soakStake],
  ["stark", soakStark],
  ["sync", soakSync],
  ["totals", soakTotals],
  ["twins", soakTwins],
  ["upgrade", soakUpgrade],
]);
const seedsMax = 1_000_000;

function numberFrom(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError("write a whole number");
  return Number(text);
}

function roundsFrom(text: string): number {
  const rounds = numberFrom(text);
  if (rounds === 0) throw new InvalidArgumentError("no round shows nothing");
  return rounds;
}

const command = new Command("npm run soak --")
  .description("Runs a suite for long and writes down what came of it.")
  .addArgument(new Argument("<name>", "which suite").choices([...suites.keys()]))
  .option(
    "--seed <n>",
    "draws everything that is drawn (default: another one each time)",
    numberFrom,
  )
  .option("--rounds <n>", "of failpoints (10) and properties (20): how many", roundsFrom)
  .option("--seconds <s>", "of fuzz: how long each target runs (180)", numberFrom)
  .option("--hours <h>", "of sim: the simulated time (100)", roundsFrom)
  .option("--keys <n>", "of large: how many keys (10000000)", roundsFrom)
  .option("--cgroup <directory>", "of large: caps each member's memory, below this control group")
  .option("--from <release>", "of upgrade: a commit, or a folder with its packages (e2861080)")
  .showHelpAfterError()
  .parse();

const [name = ""] = command.args;
const options = command.opts<{
  seed?: number;
  rounds?: number;
  seconds?: number;
  hours?: number;
  keys?: number;
  cgroup?: string;
  from?: string;
}>();
const { seed = randomInt(seedsMax) } = options;
if (options.rounds !== undefined && name !== "failpoints" && name !== "properties") {
  command.error("error: only failpoints and properties come in rounds; leave --rounds out");
}
if (options.seconds !== undefined && name !== "fuzz") {
  command.error("error: only fuzz runs for a given time; leave --seconds out");
}
if (options.hours !== undefined && name !== "sim") {
  command.error("error: only sim runs for simulated hours; leave --hours out");
}
if (options.keys !== undefined && name !== "large") {
  command.error("error: only large takes a number of keys; leave --keys out");
}
if (options.cgroup !== undefined && name !== "large") {
  command.error("error: only large caps memory; leave --cgroup out");
}
if (options.from !== undefined && name !== "upgrade") {
  command.error("error: only upgrade starts from another release; leave --from out");
}
const say = (line: string): void => void process.stdout.write(`${line}\n`);
const run = suites.get(name);
if (run === undefined) throw new InvalidArgumentError(name);

const date = new Date();
const commit = presentCommit();
const part = options.rounds === undefined ? "" : ` --rounds ${options.rounds}`;
const time = options.seconds === undefined ? "" : ` --seconds ${options.seconds}`;
const hours = options.hours === undefined ? "" : ` --hours ${options.hours}`;
const keys = options.keys === undefined ? "" : ` --keys ${options.keys}`;
const cgroup = options.cgroup === undefined ? "" : ` --cgroup ${options.cgroup}`;
const from = options.from === undefined ? "" : ` --from ${options.from}`;
const flags = `--seed ${seed}${part}${time}${hours}${keys}${cgroup}${from}`;
say(`soak ${name}; again with: npm run soak -- ${name} ${flags}`);
const { seeds, counts, failures } = await run({ ...options, seed, say });
const verdict = failures.length === 0 ? "ok" : failures.join("; ");
enterIntoLedger({ date, suite: name, seeds, counts, commit, verdict });
say(`soak: ${verdict}`);
process.exitCode = failures.length === 0 ? 0 : 1;
