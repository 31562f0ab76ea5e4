/** The commands of `pyralog shard`. Any shard passes them to the root. */
import { etcd } from "@pyralog/chain/codec";
import { ClientError, enrolShard, shardMethods, type DataNode } from "#client";
import { plain, tableFromRows } from "#render";
import type { Context } from "../context.ts";
import { accessOf, isDryRun, onNode, type DataPlace } from "../data/on-node.ts";
import { shown } from "../data/records.ts";
import { rootRole } from "../data/remedies.ts";
import { localEndpoints } from "../local-network.ts";
import { prefixFrom } from "../replica/request.ts";
import { partsInDoubt, textFromPart } from "./in-doubt.ts";
import { planBalance, sum } from "./plan-balance.ts";

type Named = DataPlace & { readonly shard: string };

const blank = etcd.shardRequestWire.empty();
const [sampleMs, progressEveryMs] = [2_000, 5_000];

const administer: typeof onNode = (context, options) =>
  onNode(context, { ...options, needs: rootRole });

export async function listShards(context: Context, place: DataPlace): Promise<void> {
  const { map, loads, unheard } = await administer(context, {
    place,
    work: (node) => node.call(shardMethods.list, blank),
  });
  const shards = shardsJson(map).map((shard) => {
    const { isReachable = false, prefixes = [] } =
      loads.find((one) => one.shard === shard.id) ?? {};
    const total = (name: "keys" | "bytes") =>
      isReachable ? sum(prefixes.map((one) => one[name])) : null;
    return { ...shard, reachable: isReachable, keys: total("keys"), bytes: total("bytes") };
  });
  const rows = shards.map(({ name, root, prefixes, keys, bytes, endpoints }) =>
    [
      name,
      [...prefixes, ...(root ? ["(root: all other keys)"] : [])].join(" "),
      String(keys ?? "unreachable"),
      String(bytes ?? "-"),
      endpoints.join(","),
    ].map((cell) => plain(cell)),
  );
  const move = map.move === undefined ? null : moveJson(map, map.move);
  const waitingFor = unheard.map((id) => nameIn(map, id));
  const waiting = `The restored root waits for ${waitingFor.join(", ")}: this map may be old.`;
  const inDoubt = partsInDoubt(loads, (id) => nameIn(map, id));
  context.output.answer({
    json: { version: map.version, shards, move, waitingFor, inDoubt },
    text: [
      tableFromRows(["shard", "prefixes", "keys", "bytes", "endpoints"], rows),
      ...(move === null
        ? []
        : [plain(`${move.prefix} is moving from ${move.from} to ${move.to}.`)]),
      ...(waitingFor.length === 0 ? [] : [plain(waiting)]),
      ...inDoubt.map(textFromPart),
    ].join("\n"),
  });
}

export async function addShard(context: Context, asked: Named): Promise<void> {
  if (isDryRun(context, `make ${asked.shard} a shard`)) return;
  const endpoint = localEndpoints(context.home).get(asked.shard) ?? asked.shard;
  const place = { ...asked, password: (await accessOf(context, asked)).user?.password };
  const work = (node: DataNode): Promise<etcd.ShardsResponse> => {
    if (!endpoint.includes(":")) return node.call(shardMethods.add, { ...blank, shard: endpoint });
    const as = (user: string | undefined) =>
      onNode(context, {
        place: { ...place, endpoint, user },
        work: (added) => enrolShard(node, added),
      });
    // Retry without a user: a new cluster has none, even if the root does.
    return as(place.user).catch((error: unknown) => {
      if (isAbsent(error, endpoint)) {
        const message = `no cluster answers at ${endpoint}; start the new shard first`;
        throw new ClientError({ code: "NODE_UNREACHABLE", message, cause: error });
      }
      if (!String(error).includes("authentication is not enabled")) throw error;
      return as(undefined);
    });
  };
  const { map } = await administer(context, { place, work });
  answer(context, {
    map,
    text: "Added. Give it keys with `pyralog shard move` or `shard balance`.",
  });
}

/** The usual advice, to change `--endpoint`, is wrong for the address in the argument. */
function isAbsent(error: unknown, endpoint: string): boolean {
  const text = String(error);
  return text.includes("--endpoint") && text.includes(endpoint.replace(/^https?:\/\//, ""));
}

export async function removeShard(
  context: Context,
  asked: Named & { readonly force?: boolean },
): Promise<void> {
  if (asked.force === true) return removeLostShard(context, asked);
  const { shard } = asked;
  const work = (node: DataNode) => node.call(shardMethods.remove, { ...blankIn(context), shard });
  const { map } = await administer(context, { place: asked, work });
  if (isDryRun(context, `remove the shard ${shard}`)) return;
  answer(context, { map, text: `${shard} is no longer a shard. You can stop its nodes.` });
}

async function removeLostShard(context: Context, asked: Named): Promise<void> {
  const { shard } = asked;
  const place = { ...asked, password: (await accessOf(context, asked)).user?.password };
  const request = { ...blank, shard, isForced: true };
  const remove = (sent: etcd.ShardRequest) =>
    administer(context, { place, work: (node) => node.call(shardMethods.remove, sent) });
  const { move, shards } = (await remove({ ...request, isDryRun: true })).map;
  const lost = shards.find(({ id, name }) => id === shard || name === shard)?.id;
  const moving =
    move === undefined
      ? ""
      : "The other shard of the move keeps what it has of the moving prefix" +
        (move.from === lost ? ", which may be incomplete. " : ". ");
  if (isDryRun(context, `remove the shard ${shard} and give up its keys`)) return;
  await context.prompter.confirm(
    plain(
      `All keys on ${shard} are given up. ${moving}Is it lost for good, with no backup to restore?`,
    ),
  );
  const { map } = await remove(request);
  answer(context, { map, text: `${shard} is no longer a shard. Do not start it again.` });
}

export async function skipShard(context: Context, asked: Named): Promise<void> {
  const { shard } = asked;
  const place = { ...asked, password: (await accessOf(context, asked)).user?.password };
  const skip = (request: etcd.ShardRequest) =>
    administer(context, { place, work: (node) => node.call(shardMethods.skip, request) });
  const { unheard, loads } = await skip({ ...blank, shard, isDryRun: true });
  if (loads.some(({ isReachable }) => isReachable)) {
    if (isDryRun(context, `give up the keys that ${shard} is missing`)) return;
    await context.prompter.confirm(
      plain(`${shard} lacks the keys that moved to it after its backup. Give them up?`),
    );
    const { map } = await skip({ ...blank, shard });
    return answer(context, { map, text: `${shard} serves its prefixes without those keys.` });
  }
  if (isDryRun(context, `stop waiting for ${shard}`)) return;
  await context.prompter.confirm(
    plain(
      unheard.length === 0
        ? "The keys that were moving are given up. Are both shards of the move lost for good?"
        : `Prefixes that moved to ${shard} after the root's backup go back to their old shards, ` +
            `without the writes that ${shard} took. Is it lost for good?`,
    ),
  );
  const { map } = await skip({ ...blank, shard });
  answer(context, { map, text: `The root no longer waits for ${shard}. Do not start it again.` });
}

function blankIn({ options }: Context): etcd.ShardRequest {
  return { ...blank, isDryRun: options.dryRun === true };
}

export async function moveShard(
  context: Context,
  asked: Named & { readonly prefix: string },
): Promise<void> {
  const { shard } = asked;
  const prefix = prefixFrom(asked.prefix);
  const work = (node: DataNode) => moveWithProgress(context, { node, prefix, shard });
  const { map } = await administer(context, { place: asked, work });
  if (isDryRun(context, `move ${asked.prefix} to ${shard}`)) return;
  answer(context, { map, text: `${asked.prefix} is on ${shard}.` });
}

export async function balanceShards(context: Context, place: DataPlace): Promise<void> {
  const signed = { ...place, password: (await accessOf(context, place)).user?.password };
  const { map, loads } = await administer(context, {
    place: signed,
    work: (node) => node.call(shardMethods.list, { ...blank, sampleMs }),
  });
  for (const { shard } of loads.filter(({ isReachable }) => !isReachable)) {
    context.output.say(plain(`${nameIn(map, shard)} is unreachable, and is left out.`));
  }
  const planned = planBalance(loads);
  const moves = planned.map(({ load, ...shards }) => ({
    ...moveJson(map, { prefix: load.prefix, ...shards }),
    bytes: load.bytes,
    writesPerSecond: (1000 * load.writes) / sampleMs,
  }));
  const rows = moves.map((move) => Object.values(move).map((cell) => plain(String(cell))));
  const table = tableFromRows(["prefix", "from", "to", "bytes", "writes/s"], rows);
  if (moves.length === 0 || context.options.dryRun === true) {
    const text = moves.length === 0 ? "No move would improve the balance." : table;
    return context.output.answer({ json: { moves, applied: false }, text });
  }
  context.output.say(table);
  await context.prompter.confirm("Make these moves? Watches on the prefixes will end.");
  const work = async (node: DataNode): Promise<void> => {
    for (const { load, to: shard } of planned) {
      await moveWithProgress(context, { node, prefix: load.prefix, shard });
    }
  };
  await administer(context, { place: signed, work });
  context.output.answer({ json: { moves, applied: true }, text: `Moves made: ${moves.length}.` });
}

function moveWithProgress(
  context: Context,
  { node, ...move }: Pick<etcd.ShardRequest, "prefix" | "shard"> & { readonly node: DataNode },
): Promise<etcd.ShardsResponse> {
  const text = plain(`Moving ${shown(move.prefix)}; the move goes on if you interrupt this.`);
  const timer = setInterval(() => context.output.say(text), progressEveryMs);
  return node
    .call(shardMethods.move, { ...blankIn(context), ...move })
    .finally(() => clearInterval(timer));
}

function answer(context: Context, { map, text }: { map: etcd.ShardMap; text: string }): void {
  context.output.answer({
    json: { version: map.version, shards: shardsJson(map) },
    text: plain(text),
  });
}

function shardsJson({ shards, assignments }: etcd.ShardMap) {
  return shards.map(({ id, name, endpoints }, index) => {
    const prefixes = assignments
      .filter(({ shard }) => shard === id)
      .map((one) => shown(one.prefix));
    return { name, id, root: index === 0, prefixes, endpoints };
  });
}

function moveJson(map: etcd.ShardMap, move: Pick<etcd.ShardMove, "prefix" | "from" | "to">) {
  return { prefix: shown(move.prefix), from: nameIn(map, move.from), to: nameIn(map, move.to) };
}

function nameIn({ shards }: etcd.ShardMap, id: string): string {
  return shards.find((shard) => shard.id === id)?.name ?? id;
}
