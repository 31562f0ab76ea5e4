import { emptyBytes, equalBytes, hexFromBytes } from "#base";
import { emptyResponseWire } from "#codec";
import { sha256 } from "#crypto";
import { defineMessage, type ClusterKeeper, type Context, type MessageType } from "#execution";
import { verifyConsistency, type TreeHead } from "#merkle";
import type { Address } from "#types";
import { anchorGas, anchorLimits } from "./limits.ts";
import { checkHeads, reasonFault } from "./messages.ts";
import { addAnchor, countLogs, findAnchor, findLog, readBreaks, sizeKeptOf } from "./records.ts";
import { refusal } from "./refusals.ts";
import { anchorMessageWire, breakMessageWire, type Anchor, type ProvedHead } from "./wire.ts";

interface Declared {
  readonly operator: Address;
  readonly head: ProvedHead;
  readonly kept: number;
  readonly last: number;
  readonly reason: string;
}

export function anchorMessages(clusters: ClusterKeeper): readonly MessageType[] {
  return [
    defineMessage({
      module: "anchors",
      wire: anchorMessageWire,
      response: emptyResponseWire(`${anchorMessageWire.name}Response`),
      parse({ sender, cluster, heads }, addresses) {
        checkHeads(heads);
        const operator = addresses.operators.require(cluster, "cluster");
        return { sender: addresses.require(sender, "sender"), operator, heads };
      },
      signers: ({ sender }) => [sender],
      execute(context, { sender, operator, heads }) {
        const { addresses } = context.block;
        const cluster = clusters.find(context.store, operator);
        if (cluster === undefined) {
          throw refusal("CLUSTER_UNKNOWN", addresses.operators.text(operator));
        }
        if (!equalBytes(sender, operator) && addresses.text(sender) !== cluster.agent) {
          throw refusal("SENDER_WRONG");
        }
        for (const head of heads) extend(context, { operator, head });
        return {};
      },
    }),
    defineMessage({
      module: "anchors",
      wire: breakMessageWire,
      response: emptyResponseWire(`${breakMessageWire.name}Response`),
      parse({ cluster, ...declared }, addresses): Declared {
        checkHeads([declared.head]);
        const fault = reasonFault(declared.reason);
        if (fault !== undefined) throw refusal("MESSAGE_INVALID", fault);
        return { ...declared, operator: addresses.operators.require(cluster, "cluster") };
      },
      signers: ({ operator }) => [operator],
      execute(context, declared) {
        declareBreak(context, declared);
        return {};
      },
    }),
  ];
}

function extend(context: Context, { operator, head }: Pick<Declared, "operator" | "head">): void {
  const { store, block, events } = context;
  const { id } = head;
  const before = findLog(store, { operator, id });
  if (before === undefined && countLogs(store, operator) >= anchorLimits.logsMax) {
    throw refusal("LIMIT_REACHED", `a cluster anchors at most ${anchorLimits.logsMax} logs`);
  }
  requireExtension(context, { from: before?.last, head });
  if (before?.last.size === head.size) throw refusal("HEAD_KNOWN", `log ${hexFromBytes(id)}`);
  const cluster = block.addresses.operators.text(operator);
  const last = anchorOf(context, { head, number: (before?.last.number ?? 0) + 1 });
  addAnchor(store, { operator, log: { cluster, id, last, breaks: before?.breaks ?? 0 } });
  events.emit("history_anchor", { cluster, ...attributesOf(id, last) });
}

function declareBreak(context: Context, declared: Declared): void {
  const { store, events } = context;
  const { operator, head, reason } = declared;
  const name = { operator, id: head.id };
  const before = findLog(store, name);
  if (before === undefined) throw refusal("BREAK_INVALID", "the log has no anchor");
  const { number, size: sizeBefore } = before.last;
  if (declared.last !== number) throw refusal("BREAK_INVALID", `its last anchor is ${number}`);
  if (declared.kept >= number) throw refusal("BREAK_INVALID", "no anchor is given up");
  if (before.breaks >= anchorLimits.breaksMax) {
    throw refusal("LIMIT_REACHED", `a log has at most ${anchorLimits.breaksMax} breaks`);
  }
  const from = findAnchor(store, { ...name, number: declared.kept });
  requireExtension(context, { from, head });
  const sizeKept =
    from === undefined ? 0 : sizeKeptOf(from, readBreaks(store, { ...before, ...name }));
  const last = anchorOf(context, { head, number: number + 1 });
  const log = { ...before, last, breaks: before.breaks + 1 };
  addAnchor(store, { operator, log, broken: { sizeBefore, sizeKept, reason } });
  events.emit("history_break", {
    cluster: log.cluster,
    ...attributesOf(head.id, last),
    size_before: String(sizeBefore),
    size_kept: String(sizeKept),
    reason,
  });
}

function requireExtension(
  { gas }: Context,
  claim: { readonly from: TreeHead | undefined; readonly head: ProvedHead },
): void {
  const { from = { size: 0, root: sha256(emptyBytes) }, head } = claim;
  gas.consume(2 * head.path.length * anchorGas.hash, "consistency proof");
  if (verifyConsistency({ from, to: head, path: head.path })) return;
  const detail = `log ${hexFromBytes(head.id)} is anchored with ${from.size} entries`;
  throw refusal("HEAD_INCONSISTENT", detail);
}

function anchorOf(
  { block }: Context,
  { head: { size, root }, number }: { readonly head: TreeHead; readonly number: number },
): Anchor {
  const when = { height: Number(block.height), time: block.time / 1_000_000_000n };
  return { number, size, root, chainId: block.chain.chainId, ...when };
}

function attributesOf(id: Uint8Array, { number, size, root }: Anchor): Record<string, string> {
  const head = { size: String(size), root: hexFromBytes(root) };
  return { log: hexFromBytes(id), number: String(number), ...head };
}
