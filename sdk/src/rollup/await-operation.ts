/** Waits for a signed operation. It is final only when it is in the chain's batch data. */
import { equalBytes } from "@pyralog/chain/base";
import type { SignedIntent } from "@pyralog/circuits/accounts";
import { operationHashOf, type FinalBatch } from "@pyralog/circuits/rollup-reader";
import { CommandError, type CallContext } from "#context";
import type { RollupPerson } from "./person.ts";
import { notFinal, type Sent } from "./sent.ts";
import { unlessMissing, type Claim, type SequencerClient } from "./sequencer-client.ts";
import type { Waiting } from "./waiting.ts";

interface Awaited {
  readonly person: RollupPerson;
  readonly signed: SignedIntent;
  readonly sent: Sent;
  readonly sequencer: SequencerClient;
  readonly waiting: Waiting;
}

/**
 * A nonce may be refused because the operation is final on a node ahead of ours, or because an
 * earlier operation has yet to be sent again to a sequencer that lost its disk.
 */
const nonceGraceMs = 15_000;

const lines: Readonly<Partial<Record<Claim["status"], string>>> = {
  accepted: "accepted: the sequencer has the operation; not final yet",
  proved: "proved: the sequencer has a proof, which the chain has yet to verify; not final yet",
};

export async function awaitOperation(context: CallContext, awaited: Awaited): Promise<Sent> {
  const { person, signed, sequencer, waiting } = awaited;
  const { hash } = awaited.sent;
  let { status } = awaited.sent;
  let verdict: Sent | CommandError | undefined;
  let lost: { readonly reason: string; readonly graceEndMs: number } | undefined;
  waiting.say("operation", status === "accepted" ? (lines.accepted ?? "") : "");
  const result = await waiting.until(async () => {
    const { rollup } = await person.rollup.refresh((batch) => {
      verdict ??= verdictIn(batch, awaited);
    });
    if (verdict !== undefined) return verdict;
    if (rollup.frozen) return dropped(hash, "the rollup is frozen; use `pyralog rollup exit`");
    if (lost !== undefined && performance.now() >= lost.graceEndMs) {
      return dropped(hash, `the sequencer says: ${lost.reason}`);
    }
    const claim = await unlessMissing(claimOf(sequencer, { hash, signed }));
    if (!(claim instanceof CommandError)) {
      lost = claim.status === "dropped" ? (lost ?? lostFor(claim.reason)) : undefined;
      if (claim.status !== "dropped") ({ status } = claim);
      waiting.say("operation", lines[claim.status] ?? "");
    }
    await waiting.sayProgress(sequencer);
    return undefined;
  });
  if (result instanceof CommandError) throw result;
  if (result !== undefined) return result;
  const advice = `before you send it again, check with \`pyralog rollup status ${hash}\``;
  throw notFinal(context, { ...awaited.sent, status, advice });
}

export function refusedBySequencer(refusal: {
  readonly hash: string;
  readonly reason: string;
}): CommandError {
  const { hash, reason } = refusal;
  const code = reason.startsWith("BALANCE_TOO_LOW") ? "FUNDS_INSUFFICIENT" : "OPERATION_REFUSED";
  const message = `the sequencer refused the operation: ${reason}`;
  return new CommandError({ code, message, facts: { hash } });
}

function verdictIn(batch: FinalBatch, awaited: Awaited): Sent | CommandError | undefined {
  const { signed, sent, person } = awaited;
  const used = batch.intents.find(
    ({ owner, nonce }) => nonce === signed.nonce && equalBytes(owner, signed.owner),
  );
  if (used === undefined) return undefined;
  return operationHashOf(used, person.rollup.domain) === sent.hash
    ? { ...sent, status: "final", batch: batch.number, height: batch.height }
    : dropped(sent.hash, `another operation used its nonce in batch ${batch.number}`);
}

/** A sequencer that does not know the operation gets it again, and may then refuse it. */
async function claimOf(
  sequencer: SequencerClient,
  { hash, signed }: { readonly hash: string; readonly signed: SignedIntent },
): Promise<Claim> {
  const claim = await sequencer.operation(hash);
  if (claim.status !== "unknown") return claim;
  const answer = await sequencer.submit(signed);
  return answer.kind === "ok"
    ? { status: "accepted" }
    : { status: "dropped", reason: answer.error };
}

function lostFor(reason: string): { readonly reason: string; readonly graceEndMs: number } {
  const graceMs = reason.startsWith("NONCE_MISMATCH") ? nonceGraceMs : 0;
  return { reason, graceEndMs: performance.now() + graceMs };
}

function dropped(hash: string, why: string): CommandError {
  const message = `the operation ${hash} was dropped: ${why}`;
  return new CommandError({ code: "OPERATION_DROPPED", message, facts: { hash } });
}
