/**
 * `npm run sim -- --seed N [--hours H] [--nodes K] [--cycles C]`: runs that seed, or with `--hours`
 * consecutive seeds until that much time is simulated. Exits 1 if an invariant is violated, or if
 * too little happened to prove anything. With `--cluster`, it simulates one cluster's members and
 * clients.
 */
import { Command, InvalidArgumentError } from "commander";
import { engineNames, isEngineName, type EngineName } from "@pyralog/chain/consensus";
import {
  casesOf,
  conformanceOptions,
  describeAcrossFailure,
  describeAcrossOptions,
  describeClusterFailure,
  describeClusterOptions,
  describeFailure,
  describeOptions,
  drawAcrossOptions,
  drawClusterOptions,
  drawOptions,
  isFaultKind,
  minimise,
  reportOf,
  runAcrossSeed,
  runClusterSeed,
  runFailoverSeed,
  runSeed,
  Tally,
  type FaultKind,
  type FixedOptions,
} from "#simulator";

interface Arguments {
  readonly seed: number;
  readonly hours?: number;
  readonly nodes?: number;
  readonly cycles?: number;
  readonly faultyMs?: number;
  readonly withoutKinds?: readonly FaultKind[];
  readonly without?: readonly number[];
  readonly shields?: boolean;
  readonly consensus?: EngineName;
  readonly case?: string;
  readonly seeds?: number;
  readonly cluster: boolean;
  readonly across: boolean;
  readonly failover: boolean;
  readonly splits?: number;
  readonly minimise: boolean;
  readonly verbose: boolean;
}

const nodesMin = 4;
const nodesMax = 16;

function whole(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new InvalidArgumentError("write a whole number");
  return Number(text);
}

function nodesFrom(text: string): number {
  const nodes = whole(text);
  if (nodes >= nodesMin && nodes <= nodesMax) return nodes;
  throw new InvalidArgumentError(`write a number from ${nodesMin} to ${nodesMax}`);
}

function atLeastOne(text: string): number {
  const number = whole(text);
  if (number > 0) return number;
  throw new InvalidArgumentError("write a whole number above 0");
}

function positive(text: string): number {
  if (!/^\d{1,6}(?:\.\d{1,6})?$/.test(text)) throw new InvalidArgumentError("write a number");
  return Number(text);
}

function kindsFrom(text: string): readonly FaultKind[] {
  return text.split(",").map((name) => {
    if (isFaultKind(name)) return name;
    throw new InvalidArgumentError(`there is no class of faults named ${name}`);
  });
}

function engineFrom(name: string): EngineName {
  if (isEngineName(name)) return name;
  throw new InvalidArgumentError(`write one of ${engineNames.join(", ")}`);
}

function numbersFrom(text: string): readonly number[] {
  return text.split(",").map(whole);
}

const command = new Command("npm run sim --")
  .description("Runs whole validators on one thread from one seed, and breaks what can break.")
  .option("--seed <n>", "the first seed", whole, 1)
  .option("--hours <h>", "go on with the next seeds until so many hours are simulated", positive)
  .option("--nodes <k>", "so many validators instead of what the seed draws", nodesFrom)
  .option("--cycles <c>", "so many times faults, healing and calm (default: 1)", atLeastOne)
  .option("--faulty-ms <ms>", "how long faults come in each cycle", atLeastOne)
  .option("--without-kinds <names>", "leave out classes of faults", kindsFrom)
  .option("--without <numbers>", "leave out single faults", numbersFrom)
  .option("--shields", "people pay in private, whatever the seed draws")
  .option("--consensus <name>", "run the conformance suite of this engine", engineFrom)
  .option("--case <name>", "with --consensus: only this case")
  .option("--seeds <n>", "with --consensus: so many seeds of each case (default: 1)", atLeastOne)
  .option("--cluster", "run one cluster's members instead, and check all they answer", false)
  .option("--across", "run several clusters that pay one another through a chain", false)
  .option("--failover", "run a cluster whose members take turns as one validator", false)
  .option("--splits <n>", "with --cluster: so often keys get a partition of their own", whole)
  .option("--minimise", "make a broken seed smaller while it stays broken", false)
  .option("--verbose", "print what the nodes log", false)
  .parse();

const {
  seed,
  cluster: isCluster,
  across: isAcross,
  failover: isFailover,
  hours = 0,
  minimise: isToMinimise,
  verbose,
  splits,
  consensus,
  case: onlyCase,
  seeds,
  ...fixed
} = command.opts<Arguments>();
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const tally = new Tally();
if (consensus !== undefined) await runConformance(consensus);
else if ((onlyCase ?? seeds) !== undefined)
  command.error("error: --case and --seeds need --consensus");
else if (isFailover) await runFailover();
else if (isAcross) await runAcross();
else if (isCluster) await runCluster();
else if (splits !== undefined) command.error("error: --splits needs --cluster");
else await runNetworks();

async function runConformance(engine: EngineName): Promise<void> {
  if (
    [isCluster, isAcross, isFailover, isToMinimise, hours > 0, splits !== undefined].includes(true)
  ) {
    command.error("error: --consensus runs networks by --case, --seed and --seeds");
  }
  const names = casesOf(engine).filter((name) => name === (onlyCase ?? name));
  if (names.length === 0) command.error(`error: write one of ${casesOf(engine).join(", ")}`);
  for (const name of names) {
    for (let next = seed; next < seed + (seeds ?? 1); next++) {
      const options = conformanceOptions({ engine, name, seed: next }, fixed);
      const result = await runSeed(options, verbose ? print : undefined);
      tally.add(reportOf(result));
      print(`${engine} ${name} ${next}: ${result.heights} heights, ${result.txs} transactions`);
      if (result.violation !== undefined) print(describeFailure(result));
    }
  }
  print(`sim: ${tally.seeds} seeds, ${tally.violations} violations`);
  process.exitCode = tally.violations > 0 ? 1 : 0;
}

async function runCluster(): Promise<void> {
  const { faultyMs, ...others } = fixed;
  const changes = {
    ...(faultyMs === undefined ? {} : { faultyMs }),
    ...(splits === undefined ? {} : { splits }),
  };
  if (hours > 0 || isToMinimise || Object.keys(others).length > 0) {
    command.error("error: --cluster takes --seed, --faulty-ms, --splits and --verbose alone");
  }
  const options = drawClusterOptions(seed, changes);
  print(describeClusterOptions(options));
  const result = await runClusterSeed(options, verbose ? print : undefined);
  if (result.violation !== undefined) print(describeClusterFailure(result));
  const { requests, answers, revisions, watched } = result;
  print(`sim: ${requests} requests, ${answers} answers, ${revisions} revisions, ${watched} events`);
  process.exitCode = result.violation === undefined ? 0 : 1;
}

async function runAcross(): Promise<void> {
  const isMore = isCluster || isToMinimise || splits !== undefined;
  const { shields: isShielded = false, ...others } = fixed;
  if (isMore || hours > 0 || Object.keys(others).length > 0) {
    command.error("error: --across takes --seed, --shields and --verbose alone");
  }
  const options = drawAcrossOptions(seed, { isShielded });
  print(describeAcrossOptions(options));
  const result = await runAcrossSeed(options, verbose ? print : undefined);
  if (result.violation !== undefined) print(describeAcrossFailure(result));
  const { committed, aborted, heights } = result;
  print(`sim: ${heights} heights, ${committed} transactions committed, ${aborted} aborted`);
  process.exitCode = result.violation === undefined ? 0 : 1;
}

async function runFailover(): Promise<void> {
  const isMore = isCluster || isAcross || isToMinimise || splits !== undefined;
  if (isMore || hours > 0 || Object.keys(fixed).length > 0) {
    command.error("error: --failover takes --seed and --verbose alone");
  }
  const result = await runFailoverSeed({ seed }, verbose ? print : undefined);
  const { faults, violation, heights, signatures, missed } = result;
  print(`seed ${seed}: ${faults.join(" ")}`);
  if (violation !== undefined) print(`broken: ${violation.stack ?? violation.message}`);
  print(`sim: ${heights} heights, ${signatures} signatures, ${missed} missed at the last takeover`);
  process.exitCode = violation === undefined ? 0 : 1;
}

async function runNetworks(): Promise<void> {
  for (let next = seed; tally.seeds === 0 || tally.hours < hours; next++) await runOne(next, fixed);
  for (const line of tally.lines) print(line);
  print(tally.counts);
  for (const shortcoming of tally.shortcomings) print(`too little: ${shortcoming}`);
  print(
    `sim: ${tally.hours.toFixed(3)} hours, ${tally.seeds} seeds, ` +
      `${tally.violations} violations, trace ${tally.trace}`,
  );
  process.exitCode = tally.violations > 0 || tally.shortcomings.length > 0 ? 1 : 0;
}

async function runOne(next: number, changes: FixedOptions): Promise<void> {
  const options = drawOptions(next, changes);
  if (hours === 0 || verbose) print(describeOptions(options));
  const result = await runSeed(options, verbose ? print : undefined);
  tally.add(reportOf(result));
  if (result.violation === undefined) return;
  print(describeFailure(result));
  if (isToMinimise) print(describeFailure(await minimise(result, { say: print })));
}
