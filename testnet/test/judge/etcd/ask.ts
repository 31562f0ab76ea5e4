/** Runs etcdctl against one side, and gives back all that its user would see. */
import type { Step } from "./case.ts";
import { Running, type Shown } from "./running.ts";
import type { Side } from "./side.ts";

export interface Asking {
  readonly etcdctl: string;
  readonly side: Side;
  /** For what copies from one cluster to another. */
  readonly other: Side;
  /** A folder that it may write to. */
  readonly folder: string;
}

export async function ask(asking: Asking, steps: readonly Step[]): Promise<readonly Shown[]> {
  const shown: Shown[] = [];
  for (const step of steps) shown.push(...(await carryOut({ asking, shown }, step)));
  const { revisions } = asking.side;
  if (revisions === undefined || shown.every(({ output }) => output.search(shownRevision) < 0))
    return shown;
  await revisions.catchUp();
  const translated = (text: string): string =>
    text.replaceAll(shownRevision, (digits) => String(revisions.toEtcd(BigInt(digits))));
  return shown.map((one) => ({ ...one, output: translated(one.output) }));
}

/** The revisions of keys, in output and in commands. */
const shownRevision = /(?<=(?<!auth)revision" ?: ?|compacted revision )\d+/gi;
const givenRevision = /(?<=^--rev=)\d+$/;

interface Situation {
  readonly asking: Asking;
  /** By the steps before: what one of them made can be named. */
  readonly shown: readonly Shown[];
}

async function carryOut(situation: Situation, step: Step): Promise<readonly Shown[]> {
  if (typeof step === "string") return await carryOut(situation, { command: step, input: "" });
  if ("input" in step) {
    const running = await start(situation, step.command);
    running.write(step.input);
    return [await running.ended];
  }
  const running = await start(situation, step.during);
  await running.hasShown(step.linesBefore ?? 0);
  const between: Shown[] = [];
  for (const inner of step.steps) between.push(...(await carryOut(situation, inner)));
  await running.hasShown(step.lines);
  running.interrupt();
  // Ignore the exit code after an interrupt, which depends only on the client.
  return [...between, { ...(await running.ended), exitCode: null }];
}

async function start({ asking, shown }: Situation, command: string): Promise<Running> {
  const { side, other, folder, etcdctl } = asking;
  const outputs = shown.map(({ output }) => output).join("");
  const lease = /lease (?<lease>[0-9a-f]+) granted/.exec(outputs)?.groups?.["lease"] ?? "0";
  const member = /Member +(?<member>[0-9a-f]+) added/.exec(outputs)?.groups?.["member"] ?? "0";
  const words = [...command.matchAll(/"(?<quoted>[^"]*)"|\S+/g)].map(({ 0: word, groups }) =>
    (groups?.["quoted"] ?? word)
      .replaceAll("$LEASE", lease)
      .replaceAll("$MEMBER", member)
      .replaceAll("$OTHER", other.endpoint)
      .replaceAll("$FILE", `${folder}/${side.name}`),
  );
  return new Running({
    command,
    program: etcdctl,
    words: ["--command-timeout=20s", ...(await withOwnRevisions(asking, words))],
    // etcdctl refuses a flag together with its variable.
    environment: command.includes("--endpoints=") ? {} : { ETCDCTL_ENDPOINTS: side.endpoint },
  });
}

async function withOwnRevisions(
  { side, other }: Asking,
  words: readonly string[],
): Promise<readonly string[]> {
  const { revisions } = words.includes(`--endpoints=${other.endpoint}`) ? other : side;
  const pattern = words[0] === "compaction" ? /^\d+$/ : givenRevision;
  if (revisions === undefined || !words.some((word) => pattern.test(word))) return words;
  await revisions.catchUp();
  return words.map((word) =>
    word.replace(pattern, (digits) => String(revisions.fromEtcd(BigInt(digits)))),
  );
}
