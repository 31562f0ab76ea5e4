/** Builds the message of `pyralog data across` for programs, to be signed here or by CosmJS. */
import { ChainError } from "@pyralog/chain/base";
import { acrossWires } from "@pyralog/chain/modules";
import { fetchClusters, type FoundTx } from "#client";
import {
  anyFromSubmission,
  awaitOutcome,
  createSubmission,
  feesOf,
  idIn,
  stepsFromText,
  txnFromSteps,
  type Submission,
  type Transaction,
} from "#across";
import { CommandError, partyOf, type CallContext } from "#context";
import { assertAccount, findByHash, receiptOf, refuseLostRecipient, transact, senderOf } from "#tx";
import { loadCrypto } from "#keys";
import { addressFromText, assertAmount, pyr } from "#text";
import type { AcrossMessage, AcrossOutcome, AcrossRequest, AcrossTransaction } from "./types.ts";

const { submitWire } = acrossWires;
const heightsDefault = 100;

/** The interface that CosmJS requires of a type that it did not generate. */
interface CosmjsType {
  encode(message: acrossWires.MsgSubmit): never;
  decode(bytes: Uint8Array): acrossWires.MsgSubmit;
  fromPartial(message: acrossWires.MsgSubmit): acrossWires.MsgSubmit;
}

export const acrossTypes: readonly [typeUrl: string, type: CosmjsType][] = [
  [
    `/${submitWire.name}`,
    {
      encode(message) {
        const written = { finish: () => submitWire.encode(message) };
        // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- CosmJS calls finish alone
        return written as never;
      },
      decode: (bytes) => submitWire.decode(bytes),
      fromPartial: (message) => ({ ...submitWire.empty(), ...message }),
    },
  ],
];

export async function createAcrossMessage(
  context: CallContext,
  request: AcrossRequest,
): Promise<AcrossMessage> {
  const { message } = await submissionOf(context, request);
  return { typeUrl: `/${submitWire.name}`, value: message };
}

export async function sendAcross(
  context: CallContext,
  request: AcrossTransaction,
): Promise<AcrossOutcome> {
  assertAccount(request.from);
  const chain = await context.chain();
  const { payments = [] } = request;
  for (const { to: address } of payments) {
    const to = await partyOf(context, { address, prefix: chain.prefix });
    await refuseLostRecipient(context, { to, chain });
  }
  const sender = await senderOf(context, request);
  const submission = await submissionOf(context, { ...request, sender });
  const spent = [
    ...payments.map(({ amount }) => ({ denom: pyr.base, amount })),
    ...(await feesOf(context, submission)),
  ];
  const found = await transact(context, {
    ...request,
    messages: [anyFromSubmission(submission)],
    spent,
  });
  const names = namesOf(submission.clusters);
  return (await outcomeOf(context, { found, names, heights: heightsOf(request) })).told;
}

export async function waitAcross(context: CallContext, hash: string): Promise<AcrossOutcome> {
  return (await findOutcome(context, hash)).told;
}

export async function findOutcome(context: CallContext, hash: string): Promise<Concluded> {
  const found = await findByHash(context, hash);
  const names = namesOf(await fetchClusters(context.rpc));
  return outcomeOf(context, { found, names, heights: heightsOf({}) });
}

export interface Concluded {
  readonly told: AcrossOutcome;
  readonly decided: Transaction;
  readonly names: ReadonlyMap<string, string>;
}

export async function outcomeOf(
  context: CallContext,
  submitted: Pick<Concluded, "names"> & { readonly found: FoundTx; readonly heights: bigint },
): Promise<Concluded> {
  const { found, names, heights } = submitted;
  const receipt = receiptOf(found);
  const id = idIn(found);
  const decided = await awaitOutcome(context, { id, names, heights }).catch((cause: unknown) => {
    if (!(cause instanceof CommandError && cause.code === "NOT_FINAL")) throw cause;
    const message = `the outcome of ${receipt.hash} is not known yet: call waitAcross()`;
    throw new ChainError({
      code: "NOT_FINAL",
      message,
      facts: { hash: receipt.hash, id },
      cause,
    });
  });
  const refusals = decided.clusters
    .filter(({ answer }) => answer === acrossWires.answerState.no)
    .map(({ operator, reason }) => ({ cluster: names.get(operator) ?? operator, reason }));
  const outcome = decided.outcome === acrossWires.outcome.committed ? "committed" : "aborted";
  return { told: { ...receipt, id, outcome, refusals }, decided, names };
}

export function namesOf(clusters: Submission["clusters"]): ReadonlyMap<string, string> {
  return new Map(clusters.map(({ operator, name }) => [operator, name]));
}

export function heightsOf({ heights = heightsDefault }: Pick<AcrossRequest, "heights">): bigint {
  if (Number.isSafeInteger(heights) && heights >= 1) return BigInt(heights);
  throw new ChainError({ code: "HEIGHTS_INVALID", message: "heights is a whole number from 1 on" });
}

async function submissionOf(context: CallContext, request: AcrossRequest): Promise<Submission> {
  const { sender, parts, payments = [] } = request;
  const heights = heightsOf(request);
  const chain = await context.chain();
  const addressOf = (text: string): Uint8Array => addressFromText(text, chain.prefix);
  return createSubmission(context, {
    chain,
    sender: addressOf(sender),
    parts: parts.map(({ cluster, steps }) => ({ cluster, txn: writesFrom(steps) })),
    payments: payments.map(({ to, amount }) => {
      assertAmount(amount);
      const { address } = context.spelled(addressOf(to), chain.prefix);
      return { to: address, amount: [{ denom: pyr.base, amount }] };
    }),
    heights,
    replyKey: new Uint8Array(0),
    crypto: await loadCrypto(),
  });
}

function writesFrom(text: string): ReturnType<typeof txnFromSteps> {
  const steps = stepsFromText(text);
  if (!steps.some(({ kind }) => kind === "get")) return txnFromSteps(steps);
  const message = "get needs `sendAcross` of a shielded account, or `pyralog data across`";
  throw new ChainError({ code: "STEP_INVALID", message });
}
