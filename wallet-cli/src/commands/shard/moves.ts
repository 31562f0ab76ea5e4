/** `shard move`, `cancel`, `balance` and `remove --drain`. The root plans and makes the moves. */
import { bytesFromText, emptyBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { accessOf, shardMethods, type DataNode, type DataPlace } from "@pyralog/sdk/data";
import { plain } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { isDryRun } from "../data/on-node.ts";
import { prefixFrom } from "../replica/request.ts";
import { describeMove, moveJson, nameIn, rangeText } from "./describe-map.ts";
import { administer, answer, blank, blankIn, type Named } from "./requests.ts";

interface Keys {
  readonly prefix: string;
  /** With either of these, `prefix` is the first key of a range. */
  readonly end?: string | undefined;
  readonly isFromKey?: boolean;
}

const [sampleMs, progressEveryMs] = [2_000, 2_000];

export async function moveShard(context: Context, asked: Named & Keys): Promise<void> {
  const { shard, prefix, end } = asked;
  const span = spanFrom(asked);
  const keys = span === undefined ? { prefix: prefixFrom(prefix) } : { span };
  const request = { ...blankIn(context), ...keys, shard };
  const work = (node: DataNode) =>
    withProgress(context, { node, work: node.call(shardMethods.move, request) });
  const { map } = await administer(context, { place: asked, work });
  const moved = span === undefined ? prefix : rangeText({ start: prefix, end: end ?? null });
  if (isDryRun(context, `move ${moved} to ${shard}`)) return;
  answer(context, { map, text: `${moved} is on ${shard}.` });
}

function spanFrom({ prefix, end, isFromKey = false }: Keys): etcd.KeySpan | undefined {
  if (end === undefined)
    return isFromKey ? { key: bytesFromText(prefix), end: emptyBytes } : undefined;
  if (isFromKey || end === "") throw usage("give a key with --end, or --from-key for no end");
  return { key: bytesFromText(prefix), end: bytesFromText(end) };
}

export async function cancelMove(context: Context, place: DataPlace): Promise<void> {
  const work = (node: DataNode) => node.call(shardMethods.cancel, blankIn(context));
  const { map } = await administer(context, { place, work });
  if (isDryRun(context, "cancel the move")) return;
  if (map.move !== undefined) {
    return answer(context, { map, text: "The move ends when its shards answer; see shard list." });
  }
  const text = map.failure === "" ? "Too late: the keys have moved." : "The move is cancelled.";
  answer(context, { map, text });
}

export async function drainShard(context: Context, asked: Named): Promise<void> {
  const { shard } = asked;
  const request = { ...blankIn(context), shard, drains: true };
  const work = (node: DataNode) =>
    withProgress(context, { node, work: node.call(shardMethods.drain, request) });
  const { map, plan } = await administer(context, { place: asked, work });
  if (isDryRun(context, `remove the shard ${shard} after ${plan.length} moves`)) return;
  answer(context, { map, text: `${shard} is no longer a shard. You can stop its nodes.` });
}

export async function balanceShards(
  context: Context,
  asked: DataPlace & { readonly auto?: string | undefined; readonly splits?: boolean },
): Promise<void> {
  const { splits = false } = asked;
  if (splits && asked.auto !== undefined) throw usage("leave --split out: --auto always splits");
  if (asked.auto !== undefined) return switchBalancer(context, { ...asked, auto: asked.auto });
  const place = { ...asked, password: (await accessOf(context, asked)).user?.password };
  const { map, loads, plan } = await administer(context, {
    place,
    work: (node) => node.call(shardMethods.balance, { ...blank, sampleMs, splits }),
  });
  for (const { shard } of loads.filter(({ isReachable }) => !isReachable)) {
    context.output.say(plain(`${nameIn(map, shard)} is unreachable, and is left out.`));
  }
  const moves = plan.map((move) => ({
    ...moveJson(map, move),
    bytes: move.bytes,
    writesPerSecond: (1000 * move.writes) / sampleMs,
  }));
  const rows = moves.map(({ prefix, range, from, to, bytes, writesPerSecond }) =>
    [prefix ?? rangeText(range), from, to, bytes, writesPerSecond].map((cell) => plain(`${cell}`)),
  );
  const table = tableFromRows(["prefix", "from", "to", "bytes", "writes/s"], rows);
  if (moves.length === 0 || context.options.dryRun === true) {
    const hint = splits ? "" : " To consider key ranges too, add --split.";
    const text = moves.length === 0 ? `No move would improve the balance.${hint}` : table;
    return context.output.answer({ json: { moves, applied: false }, text });
  }
  context.output.say(table);
  await context.prompter.confirm("Make these moves?");
  const make = async (node: DataNode): Promise<void> => {
    for (const { span, to } of plan)
      await node.call(shardMethods.move, { ...blank, span, shard: to });
  };
  await administer(context, {
    place,
    work: (node) => withProgress(context, { node, work: make(node) }),
  });
  context.output.answer({ json: { moves, applied: true }, text: `Moves made: ${moves.length}.` });
}

async function switchBalancer(
  context: Context,
  asked: DataPlace & { readonly auto: string },
): Promise<void> {
  const { auto } = asked;
  if (auto !== "on" && auto !== "off") throw usage("--auto is on or off");
  const work = (node: DataNode) => node.call(shardMethods.balance, { ...blankIn(context), auto });
  const { map } = await administer(context, { place: asked, work });
  if (isDryRun(context, `switch the balancer ${auto}`)) return;
  context.output.answer({
    json: { autoBalance: map.isBalancing },
    text: `The balancer is ${auto}.`,
  });
}

async function withProgress<Value>(
  context: Context,
  { node, work }: { readonly node: DataNode; readonly work: Promise<Value> },
): Promise<Value> {
  let [isOver, note] = [false, " The move goes on if you interrupt this."];
  const show = async (): Promise<void> => {
    // The work's own call reports a failure.
    const found = await node.call(shardMethods.progress, blank).catch(() => undefined);
    if (isOver || found?.map.move === undefined) return;
    const { map, progress } = found;
    context.output.say(plain(describeMove(map, { ...found.map.move, progress }) + note));
    note = "";
  };
  const timer = setInterval(() => void show(), progressEveryMs);
  try {
    return await work;
  } finally {
    isOver = true;
    clearInterval(timer);
  }
}
