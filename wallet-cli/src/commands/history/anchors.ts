/** What the commands that read anchors share. */
import { ChainError, hexFromBytes } from "@pyralog/chain/base";
import type { anchorWires } from "@pyralog/chain/modules";
import type { JsonObject } from "@pyralog/chain/types";
import type { Anchored } from "@pyralog/sdk/anchors";
import { fetchClusters } from "@pyralog/sdk/client";
import { usage } from "@pyralog/sdk/context";
import { plain } from "@pyralog/sdk/text";
import { findOperator } from "@pyralog/sdk/tx";
import type { Context } from "../context.ts";
import { entriesText } from "./request.ts";

export interface AnchorWords {
  /** False after `--no-anchor`. */
  readonly usesAnchor: boolean;
  readonly cluster: string | undefined;
}

/** The operator that `--cluster` names. It also checks that the chain answers. */
export async function clusterIn(context: Context, words: AnchorWords): Promise<string | undefined> {
  if (!words.usesAnchor) {
    if (words.cluster === undefined && context.options.verify !== true) return undefined;
    throw usage("--no-anchor reads no chain, so it goes with neither --cluster nor --verify");
  }
  await context.chain().catch((cause: unknown) => {
    if (!(cause instanceof ChainError) || cause.code !== "NODE_UNREACHABLE") throw cause;
    const remedy = "name a node with --node, or do without the chain with --no-anchor";
    const message = `the anchors cannot be read: ${context.rpc.url} does not answer; ${remedy}`;
    throw new ChainError({ code: "NODE_UNREACHABLE", message, cause });
  });
  return operatorOf(context, words.cluster);
}

export async function operatorOf(
  context: Context,
  text: string | undefined,
): Promise<string | undefined> {
  if (text === undefined) return undefined;
  const [chain, entries] = [await context.chain(), await fetchClusters(context.rpc)];
  // A cluster that has left the registry keeps its anchors.
  if (text.startsWith(`${chain.prefix}valoper1`)) return text;
  return findOperator(context, { noun: "cluster", text, entries, chain }).operator;
}

/** `c0 (pyrvaloper1…)`. Names need not be unique, so the address is always shown. */
export async function clusterText(context: Context, operator: string): Promise<string> {
  const found = (await fetchClusters(context.rpc)).find((one) => one.operator === operator);
  return found === undefined ? operator : `${plain(found.name)} (${operator})`;
}

export function anchorText({ height, time, chainId }: anchorWires.Anchor): string {
  return `at height ${height} of ${plain(chainId)}, ${timeOf(time)}`;
}

export function breakLines({ breaks }: Anchored): readonly string[] {
  return breaks.map(
    ({ anchor, sizeBefore, sizeKept, reason }) =>
      `BREAK ${anchorText(anchor)}: the operator kept ${sizeKept} of ` +
      `${entriesText(sizeBefore)} that were anchored: ${plain(JSON.stringify(reason))}`,
  );
}

export function anchoredJson({ log, breaks }: Anchored): JsonObject {
  return {
    cluster: log.cluster,
    last: anchorJson(log.last),
    breaks: breaks.map(({ anchor, sizeBefore, sizeKept, reason }) => ({
      anchor: anchorJson(anchor),
      sizeBefore,
      sizeKept,
      reason,
    })),
  };
}

export function anchorJson(anchor: anchorWires.Anchor): JsonObject {
  return { ...anchor, root: hexFromBytes(anchor.root), time: timeOf(anchor.time) };
}

function timeOf(seconds: bigint): string {
  return new Date(Number(seconds) * 1000).toISOString().replace(".000", "");
}
