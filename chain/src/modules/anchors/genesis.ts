/** A genesis lists each log with all its anchors, oldest first. A break is part of its anchor. */
import { base64FromBytes, defined, type Work } from "#base";
import type { Context, GenesisNode, QueryContext } from "#execution";
import type { Address, JsonObject } from "#types";
import { anchorLimits } from "./limits.ts";
import { reasonFault } from "./messages.ts";
import {
  addAnchor,
  countLogs,
  findAnchor,
  findLog,
  readBreaks,
  readLogs,
  readOperators,
  type Change,
} from "./records.ts";
import type { Anchor, AnchoredLog, Break } from "./wire.ts";

export function initGenesis({ store, block }: Context, genesis: GenesisNode): void {
  const { operators } = block.addresses;
  for (const node of genesis.at("logs").items()) {
    const operator = operators.fromGenesis(node.at("cluster"));
    const [cluster, id] = [operators.text(operator), hashIn(node.at("id"))];
    if (findLog(store, { operator, id }) !== undefined) node.refuse("write each log once");
    if (countLogs(store, operator) >= anchorLimits.logsMax) {
      node.refuse(`write at most ${anchorLimits.logsMax} logs of a cluster`);
    }
    let log: AnchoredLog | undefined;
    for (const item of node.at("anchors").items()) {
      const last = anchorIn(item, (log?.last.number ?? 0) + 1);
      const broken = breakIn(item, { before: log, last });
      log = { cluster, id, last, breaks: (log?.breaks ?? 0) + (broken === undefined ? 0 : 1) };
      addAnchor(store, { operator, log, broken });
    }
    if (log === undefined) node.at("anchors").refuse("write at least one anchor");
  }
}

function anchorIn(node: GenesisNode, number: number): Anchor {
  return {
    number,
    size: countIn(node.at("size")),
    root: hashIn(node.at("root")),
    chainId: node.at("chain_id").text(),
    height: countIn(node.at("height")),
    time: node.at("time").whole(0n),
  };
}

function breakIn(
  anchor: GenesisNode,
  { before, last }: { readonly before: AnchoredLog | undefined; readonly last: Anchor },
): Change["broken"] {
  const node = anchor.at("break");
  const sizeBefore = before?.last.size ?? 0;
  if (last.size <= (node.isAbsent ? sizeBefore : 0)) {
    anchor.at("size").refuse("write a size above that of the anchor before");
  }
  if (node.isAbsent) return undefined;
  if (before === undefined || before.breaks >= anchorLimits.breaksMax) {
    node.refuse(`write at most ${anchorLimits.breaksMax} breaks, after the first anchor`);
  }
  const [sizeKept, reason] = [countIn(node.at("size_kept")), node.at("reason").text()];
  if (sizeKept > Math.min(sizeBefore, last.size)) {
    node.at("size_kept").refuse("write a size that both heads reach");
  }
  const fault = reasonFault(reason);
  return fault === undefined ? { sizeBefore, sizeKept, reason } : node.at("reason").refuse(fault);
}

function countIn(node: GenesisNode): number {
  return Number(node.wholeIn({ usual: 0n, least: 0, most: Number.MAX_SAFE_INTEGER }));
}

function hashIn(node: GenesisNode): Uint8Array {
  const hash = node.bytes();
  return hash.length === 32 ? hash : node.refuse("write 32 bytes");
}

/** @yields a pause */
export function* exportGenesis(context: QueryContext): Work<JsonObject> {
  const logs: JsonObject[] = [];
  for (const operator of readOperators(context.store)) {
    for (const log of readLogs(context.store, operator)) {
      const anchors = yield* exportAnchors(context, { operator, log });
      logs.push({ cluster: log.cluster, id: base64FromBytes(log.id), anchors });
    }
  }
  return { logs };
}

/** @yields a pause */
function* exportAnchors(
  { store }: QueryContext,
  { operator, log }: { readonly operator: Address; readonly log: AnchoredLog },
): Work<readonly JsonObject[]> {
  const name = { operator, id: log.id };
  const breaks = new Map(
    readBreaks(store, { ...log, ...name }).map((one) => [one.anchor.number, one]),
  );
  const anchors: JsonObject[] = [];
  for (let number = 1; number <= log.last.number; number++) {
    const anchor = defined(findAnchor(store, { ...name, number }), "a counted anchor exists");
    anchors.push(jsonOf(anchor, breaks.get(number)));
    yield undefined;
  }
  return anchors;
}

function jsonOf({ size, root, chainId, height, time }: Anchor, broken?: Break): JsonObject {
  return {
    size: String(size),
    root: base64FromBytes(root),
    chain_id: chainId,
    height: String(height),
    time: String(time),
    ...(broken && { break: { size_kept: String(broken.sizeKept), reason: broken.reason } }),
  };
}
