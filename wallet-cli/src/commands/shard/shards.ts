/** The commands of `pyralog shard`. Any shard passes them to the root. */
import type { etcd } from "@pyralog/chain/codec";
import { ClientError } from "@pyralog/sdk/client";
import {
  accessOf,
  enrolShard,
  onNode,
  shardMethods,
  type DataNode,
  type DataPlace,
} from "@pyralog/sdk/data";
import { plain } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { isDryRun } from "../data/on-node.ts";
import { localEndpoints } from "../local-network.ts";
import { describeMove, moveJson, nameIn, rangeText, shardsJson } from "./describe-map.ts";
import { partsInDoubt, textFromPart } from "./in-doubt.ts";
import { drainShard } from "./moves.ts";
import { administer, answer, blank, blankIn, type Named } from "./requests.ts";

export async function listShards(context: Context, place: DataPlace): Promise<void> {
  const { map, loads, unheard, progress } = await administer(context, {
    place,
    work: (node) => node.call(shardMethods.list, blank),
  });
  const shards = shardsJson(map).map((shard) => {
    const { isReachable = false, prefixes = [] } =
      loads.find((one) => one.shard === shard.id) ?? {};
    const total = (name: "keys" | "bytes") =>
      isReachable ? prefixes.reduce((sum, one) => sum + one[name], 0) : null;
    return { ...shard, reachable: isReachable, keys: total("keys"), bytes: total("bytes") };
  });
  const rows = shards.map(({ name, root, prefixes, ranges, keys, bytes, endpoints }) =>
    [
      name,
      [
        ...prefixes,
        ...ranges.map((range) => rangeText(range)),
        ...(root ? ["(root: all other keys)"] : []),
      ].join(" "),
      String(keys ?? "unreachable"),
      String(bytes ?? "-"),
      endpoints.join(","),
    ].map((cell) => plain(cell)),
  );
  const move =
    map.move === undefined ? null : { ...moveJson(map, map.move), progress: progress ?? null };
  const waitingFor = unheard.map((id) => nameIn(map, id));
  const waiting = `The restored root waits for ${waitingFor.join(", ")}: this map may be old.`;
  const inDoubt = partsInDoubt(loads, (id) => nameIn(map, id));
  context.output.answer({
    json: { version: map.version, shards, move, waitingFor, inDoubt, autoBalance: map.isBalancing },
    text: [
      tableFromRows(["shard", "prefixes", "keys", "bytes", "endpoints"], rows),
      ...(map.move === undefined ? [] : [plain(describeMove(map, { ...map.move, progress }))]),
      ...(map.isBalancing ? ["The balancer is on."] : []),
      ...(map.isBalancing && map.failure !== ""
        ? [plain(`The last move failed: ${map.failure}`)]
        : []),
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
    text: map.isBalancing
      ? "Added. The balancer will give it keys."
      : "Added. Give it keys with `pyralog shard move` or `shard balance`.",
  });
}

/** The usual advice, to change `--endpoint`, is wrong for the address in the argument. */
function isAbsent(error: unknown, endpoint: string): boolean {
  const text = String(error);
  return text.includes("--endpoint") && text.includes(endpoint.replace(/^https?:\/\//, ""));
}

export async function removeShard(
  context: Context,
  asked: Named & { readonly force?: boolean; readonly drain?: boolean },
): Promise<void> {
  if (asked.force === true && asked.drain === true) {
    throw usage(
      "--drain moves a running shard's keys, and --force gives up a lost one's; give one",
    );
  }
  if (asked.drain === true) return drainShard(context, asked);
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
      : "The other shard of the move keeps what it has of the moving keys" +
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
