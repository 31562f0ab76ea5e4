import { ClusterError, storedRules } from "#cluster/mvcc";
import {
  commitCommandWire,
  commitResultWire,
  type CommitCommand,
  type CommitResult,
} from "#cluster/shards";
import { linkLimits } from "../../limits.ts";
import { errorFrom, isExpected } from "../../parts.ts";
import type { ShardLinks } from "../shard-links.ts";
import { commitCallWire, type CommitCall } from "./messages.ts";

export interface Asked extends Partial<Omit<CommitCall, "command">> {
  /** Its id. */
  readonly shard: string;
  readonly command?: Partial<CommitCommand>;
  readonly endMs?: number;
}

/** Sends a command to a shard's log. All but a decide are repeated. @throws as `ShardLinks.call` */
export async function ask(links: ShardLinks, asked: Asked): Promise<CommitResult> {
  const result = await resultOf(links, asked);
  if (result.code !== "") throw errorFrom(result);
  return result;
}

/** As `ask`, but a refusal by the log is part of the result. */
export async function resultOf(links: ShardLinks, asked: Asked): Promise<CommitResult> {
  const result = commitResultWire.decode(await call(links, asked), storedRules);
  links.parts.clock.observe(result.revision);
  return result;
}

export async function call(links: ShardLinks, asked: Asked): Promise<Uint8Array> {
  const shard = links.shards.get(asked.shard);
  if (shard === undefined) throw new ClusterError("REPLICA_MOVING");
  const { waitMs = 0, respond, progressOf = "", drain = false, endedOf = [] } = asked;
  const { endMs = links.parts.monotonicMs + linkLimits.forwardMsMax } = asked;
  const command = commitCommandWire.encode(Object.assign(commitCommandWire.empty(), asked.command));
  const body = commitCallWire.encode({ command, waitMs, respond, progressOf, drain, endedOf });
  const isRepeatable = asked.command?.decide === undefined;
  return await links.call(shard, { topic: "commit", body, isRepeatable, endMs });
}

/** Resolves with undefined after a refusal or a link failure. */
export function attempted<Value>(work: Promise<Value>): Promise<Value | undefined> {
  return work.catch((error: unknown) => {
    if (!isExpected(error)) throw error;
    return undefined;
  });
}
