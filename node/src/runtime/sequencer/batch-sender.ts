/** Sends the sequencer's messages from the agent's account, and waits for their blocks. */
import type { Any } from "@pyralog/chain/codec";
import type { AgentKeys } from "#config";
import { AgentAccount, type AgentParts } from "#federation/cross-cluster";
import type { Node } from "#validator/drivers";
import type { Submission } from "#validator/sequencer";

export interface BatchSenderParts extends Omit<AgentParts, "mempool"> {
  readonly node: Pick<Node, "mempool" | "index" | "events">;
  readonly address: string;
  readonly key: AgentKeys["account"];
}

const heightsMax = 30n;
const isUnfunded = /insufficient funds/;
/** The mempool's own refusals are codes in capitals. */
const isTransient = /^[A-Z_]+$|sequence mismatch|timeout height|out of gas/;

export async function sendBatches(message: Any, parts: BatchSenderParts): Promise<Submission> {
  const { node, address, key } = parts;
  const account = new AgentAccount({ ...parts, mempool: node.mempool });
  const agent = await account.find({ address, key });
  if (agent === undefined) return { kind: "unfunded", reason: `${address} has no account` };
  const timeoutHeight = node.index.height + heightsMax;
  const tx = await account.price({ message, timeoutHeight }, agent);
  const sent = tx.kind === "ok" ? await account.submit(tx.value, agent) : tx;
  if (sent.kind === "refused") return failureOf(sent.error);
  // A block's event comes after the mempool's update and the index's.
  for (;;) {
    await nextBlock(node);
    const isWaiting = node.mempool.pool.has(sent.value) && node.index.height <= timeoutHeight;
    const result = node.index.tx(sent.value)?.result;
    if (result !== undefined)
      return result.code === 0 ? { kind: "included" } : failureOf(result.log);
    if (!isWaiting) return { kind: "lost", reason: "no block took the transaction" };
  }
}

function failureOf(reason: string): Submission {
  if (isUnfunded.test(reason)) return { kind: "unfunded", reason };
  return { kind: isTransient.test(reason) ? "lost" : "refused", reason };
}

function nextBlock({ events }: BatchSenderParts["node"]): Promise<void> {
  return new Promise((resolve) => {
    const unsubscribe = events.subscribe(({ kind }) => {
      if (kind !== "block") return;
      unsubscribe();
      resolve();
    });
  });
}
