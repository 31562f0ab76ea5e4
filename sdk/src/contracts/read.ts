import { callContract, fetchContract, type Rpc } from "#client";
import { CommandError } from "#context";
import { hexFromAddress } from "#text";
import type { EthereumPlan } from "./draft-ethereum.ts";
import { reasonOf } from "./reason.ts";

/** @throws CommandError `CONTRACT_UNKNOWN` */
export async function assertContract(rpc: Rpc, bytes: Uint8Array): Promise<void> {
  // Precompiles and native contracts occupy the lowest addresses and have no code.
  if (bytes.subarray(0, 18).every((byte) => byte === 0)) return;
  const { code } = await fetchContract(rpc, bytes);
  if (code.length > 0) return;
  const address = hexFromAddress(bytes);
  const message = `there is no contract at ${address} on this chain; look at its address again`;
  throw new CommandError({ code: "CONTRACT_UNKNOWN", message, facts: { address } });
}

/** Runs a call without a transaction. @throws CommandError `CALL_FAILED` */
export async function readContract(
  rpc: Rpc,
  { call, spoken }: Pick<EthereumPlan, "call" | "spoken">,
): Promise<Uint8Array> {
  const answer = await callContract(rpc, call);
  if (answer.error === "") return answer.returned;
  const message = `the contract does not answer: ${await reasonOf(answer, spoken)}`;
  throw new CommandError({ code: "CALL_FAILED", message });
}
