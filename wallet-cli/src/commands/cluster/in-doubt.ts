/** `pyralog cluster in-doubt | resolve`: lists and resolves in-doubt transactions. */
import { ChainError } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { inDoubtMethods, onNode, shown, type DataNode, type DataPlace } from "@pyralog/sdk/data";
import { tableFromRows } from "#render";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { isDryRun } from "../data/on-node.ts";

const remedies = new Map([
  [
    "unreadable",
    "no agent key decrypts its part. Add the old key (`pyralogd agent import FILE`) and restart " +
      "the members. If the key is lost, abort it here and write its values by hand.",
  ],
  [
    "forgotten",
    "the chain no longer has its outcome. Ask the sender, another cluster that took part or a " +
      "node with all blocks, then `pyralog cluster resolve commit|abort ID`.",
  ],
  [
    "missed",
    "the cluster voted for it in skipped blocks, and its writes are missing here. If " +
      "`pyralog data outcome ID` says committed, write them by hand; then abort it here.",
  ],
  ["deferred", "it is committed, and is applied once the earlier ones are resolved."],
  [
    "unfollowed",
    "the cluster has not reached a chain yet. If it never will, look the outcome up " +
      "(`pyralog data outcome ID`), then `pyralog cluster resolve commit|abort ID`.",
  ],
]);

export async function listInDoubt(context: Context, place: DataPlace): Promise<void> {
  const { transactions, count } = await onNode(context, {
    place,
    work: (node) => node.call(inDoubtMethods.list, {}),
  });
  const listed = transactions.map(({ id, account, reason, isCommitted, locks, lockCount }) => ({
    id: id.toString(),
    sender: account.length === 0 ? null : context.spelled(account, context.prefix).address,
    reason,
    outcome: isCommitted ? "committed" : "unknown",
    locks: locks.map(({ key, rangeEnd }) => ({ key: shown(key), rangeEnd: shown(rangeEnd) })),
    lockCount,
  }));
  const rows = listed.map((one) => [one.id, one.reason, one.outcome, locksText(one)]);
  const reasons = [...new Set(listed.map(({ reason }) => reason))];
  const lines = [
    tableFromRows(["id", "reason", "outcome", "locked keys"], rows),
    ...(count > rows.length ? [`and ${count - rows.length} later ones`] : []),
    ...reasons.map((reason) => `${reason}: ${remedies.get(reason) ?? "see the node's manual"}`),
  ];
  context.output.answer({
    json: { count, transactions: listed },
    text: count === 0 ? "No cross-cluster transaction is in doubt." : lines.join("\n"),
  });
}

function locksText(of: {
  readonly locks: readonly { readonly key: string; readonly rangeEnd: string }[];
  readonly lockCount: number;
}): string {
  if (of.lockCount === 0) return "none";
  const texts = of.locks.map(({ key, rangeEnd }) => {
    if (rangeEnd === "") return key;
    return key === "" ? "all" : `${key}..${rangeEnd === "\0" ? "" : rangeEnd}`;
  });
  const more = of.lockCount - texts.length;
  return [...texts, ...(more > 0 ? [`and ${more} more`] : [])].join(" ");
}

export async function resolveInDoubt(
  context: Context,
  asked: DataPlace & { readonly outcome: string; readonly ids: readonly string[] },
): Promise<void> {
  const { outcome } = asked;
  if (outcome !== "commit" && outcome !== "abort") {
    throw usage(`"${outcome.slice(0, 40)}" is no outcome; write \`resolve commit|abort ID\``);
  }
  const ids = [...new Set(asked.ids.map(idFromText))];
  const change = `${outcome} transaction ${ids.join(", ")} in this cluster`;
  if (isDryRun(context, change)) return;
  await context.prompter.confirm(
    `This will ${change} alone, and cannot be undone. If the chain decided otherwise, the ` +
      "cluster's data will differ from that of the other clusters. Go on?",
  );
  const work = async (node: DataNode): Promise<readonly Resolved[]> => {
    await refuseUnlisted(node, ids);
    const resolved: Resolved[] = [];
    for (const id of ids) {
      const request = { id, resolution: etcd.resolution[outcome] };
      const { isDeferred } = await node
        .call(inDoubtMethods.resolve, request)
        .catch((cause: unknown) => {
          throw interrupted(cause, { id, resolved });
        });
      const applied = outcome === "commit" ? "committed" : "aborted";
      resolved.push({ id: id.toString(), state: isDeferred ? "deferred" : applied });
    }
    return resolved;
  };
  const resolved = await onNode(context, { place: asked, work });
  context.output.answer({
    json: { resolved: resolved.map((one) => ({ ...one })) },
    text: resolved.map(({ id, state }) => `transaction ${id}: ${state}`).join("\n"),
  });
}

interface Resolved {
  readonly id: string;
  readonly state: string;
}

/** A resolution cannot be undone, so one mistyped id must not let the others through. */
async function refuseUnlisted(node: DataNode, ids: readonly bigint[]): Promise<void> {
  const { transactions, count } = await node.call(inDoubtMethods.list, {});
  if (count > transactions.length) return;
  const unlisted = ids.filter((id) => !transactions.some((listed) => listed.id === id));
  if (unlisted.length === 0) return;
  throw usage(
    `transaction is not in doubt in this cluster: ${unlisted.join(", ")}; nothing was resolved`,
  );
}

function interrupted(
  cause: unknown,
  { id, resolved }: { readonly id: bigint; readonly resolved: readonly Resolved[] },
): unknown {
  if (!(cause instanceof ChainError)) return cause;
  const earlier = resolved.map((one) => `; ${one.id} is already ${one.state}`).join("");
  const message = `${cause.message} (at transaction ${id}${earlier})`;
  return new ChainError({ code: cause.code, message, facts: cause.facts, cause });
}

function idFromText(text: string): bigint {
  if (/^\d{1,19}$/.test(text)) return BigInt(text);
  throw usage(
    `"${text.slice(0, 40)}" is no transaction id; \`pyralog cluster in-doubt\` lists them`,
  );
}
