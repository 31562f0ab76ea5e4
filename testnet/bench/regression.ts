/**
 * Fails if a put, a read, a bulk write or a transfer costs a quarter more CPU than on the last
 * release. Both run side by side and take the same loads in turns. `--release=COMMIT` or
 * `--release=FOLDER` names another version, and `--calls` or `--transfers` runs one part.
 */
import { summaryOf, type Figure } from "./measure.ts";
import { ownRoot } from "./network/local.ts";
import { openNamedRelease } from "./regression/release.ts";
import { startCalls, startTransfers, type Subject } from "./regression/subjects.ts";
import { ratioMax, verdictOf, type Pair } from "./regression/verdict.ts";

type Report = (figure: Figure) => void;

const [warmRounds, measuredRounds] = [4, 5];
const basePorts = { ours: 35_656, release: 36_656 };
const parts = [
  { flag: "--calls", start: startCalls },
  { flag: "--transfers", start: startTransfers },
] as const;

export async function run(report: Report): Promise<void> {
  const named = parts.filter(({ flag }) => process.argv.includes(flag));
  const release = openNamedRelease();
  try {
    for (const { start } of named.length > 0 ? named : parts) {
      await runPart({ start, releaseRoot: release.root }, report);
    }
  } finally {
    release.close();
  }
}

async function runPart(
  part: { readonly start: (typeof parts)[number]["start"]; readonly releaseRoot: string },
  report: Report,
): Promise<void> {
  const rounds = warmRounds + measuredRounds;
  const ours = await part.start({ root: ownRoot, basePort: basePorts.ours, rounds });
  let release: Subject | undefined;
  try {
    release = await part.start({ root: part.releaseRoot, basePort: basePorts.release, rounds });
    await compare({ ours, release }, report);
  } finally {
    await Promise.all([ours.stop(), release?.stop()]);
  }
}

async function compare(sides: Record<keyof Pair, Subject>, report: Report): Promise<void> {
  for (const work of sides.ours.works) {
    const pairs: Pair[] = [];
    for (let round = 0; round < warmRounds + measuredRounds; round++) {
      const pair = { ours: Number.NaN, release: Number.NaN };
      // Each side goes first in turn, so that a drifting machine favours neither.
      const order = ["ours", "release"] as const;
      for (const side of round % 2 === 0 ? order : order.toReversed()) {
        pair[side] = await sides[side].measure(work);
      }
      if (round >= warmRounds) pairs.push(pair);
    }
    const { kind, ratios, ours, release } = verdictOf(pairs);
    const note = `${ours.toFixed(0)} and ${release.toFixed(0)} µs; ${kind}`;
    report({ figure: `${work} ÷ the release`, unit: "×", ...summaryOf(ratios, note) });
    if (kind === "passed") continue;
    const reason =
      kind === "regressed"
        ? `costs at least ${ratioMax} times what it does on the release`
        : "could not be measured: run it again on an idle machine";
    process.stderr.write(`bench: a ${work} ${reason}\n`);
    process.exitCode = 1;
  }
}
