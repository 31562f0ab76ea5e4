/** `pyralog cluster agent ADDRESS KEY`: sets a cluster's voting account and encryption key. */
import { bytesFromBase64, ChainError } from "@pyralog/chain/base";
import { membershipWires } from "@pyralog/governance/membership";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { operatorAddress } from "@pyralog/sdk/tx";
import { act, actorOf } from "../tx/act.ts";

const { setAgentWire } = membershipWires;

export async function setAgent(
  context: Context,
  named: { readonly address: string; readonly key: string },
): Promise<void> {
  const encryptionKey = agentKeyFromText(named.key);
  const actor = await actorOf(context);
  const { prefix } = actor.chain;
  const agent = context.spelled(context.party(named.address, prefix).address, prefix).address;
  const operator = operatorAddress(actor.bytes, actor.chain);
  const value = setAgentWire.encode({ operator, agent, encryptionKey });
  await act(context, { actor, messages: [{ typeUrl: `/${setAgentWire.name}`, value }] });
}

export function agentKeyFromText(text: string): Uint8Array {
  try {
    const key = bytesFromBase64(text);
    if (key.length === 32) return key;
  } catch (error) {
    if (!(error instanceof ChainError)) throw error;
  }
  throw usage("KEY is 32 bytes in base64; `pyralogd show-agent` prints ADDRESS and KEY");
}
