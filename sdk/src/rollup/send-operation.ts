/** Sends a signed operation: preview, confirm, register a new key, submit, await finality. */
import { feeEnd, signIntent, type Action, type SignedIntent } from "@pyralog/circuits/accounts";
import { operationHashOf, withQueue } from "@pyralog/circuits/rollup-reader";
import { CommandError, usage, type CallContext } from "#context";
import { assertConfirmed, partyText, refuseGranters, type Confirming } from "#tx";
import { awaitOperation, refusedBySequencer } from "./await-operation.ts";
import { agree, sendMessage, type DraftedMessage } from "./chain-message.ts";
import { amountIn, textOf } from "./coins.ts";
import { draftDeposit, publicFeesOf } from "./deposit.ts";
import { holdingsOf, olderHoldings, olderText, type Holdings } from "./holdings.ts";
import { withNonceLock } from "./nonce-lock.ts";
import { signingKeysOf, type RollupPerson } from "./person.ts";
import { notFinal, type Sent } from "./sent.ts";
import { SequencerClient, unlessMissing, type SequencerStatus } from "./sequencer-client.ts";
import { Waiting } from "./waiting.ts";

export interface OperationPlan extends Confirming {
  readonly person: RollupPerson;
  readonly operation: Action;
  readonly doing: readonly string[];
  /** What becomes public besides the fee. */
  readonly shown: string;
  /** Called after the user agreed, and before anything is sent. */
  readonly confirmed?: () => void;
}

interface Sending extends OperationPlan {
  readonly sequencer: SequencerClient;
  readonly waiting: Waiting;
  readonly older: () => Promise<readonly Holdings[]>;
  readonly fee: bigint;
}

/** 0.01 PYR. The cap matters with `--yes`, when nobody reviews the sequencer's fee. */
const quotedFeeMax = 10n ** 16n;

/** Prints no result, except the known status when it throws `NOT_FINAL`. */
export async function sendOperation(context: CallContext, plan: OperationPlan): Promise<Sent> {
  const { person } = plan;
  const { rollup, key } = person;
  refuseTxOptions(context);
  const older = () => olderHoldings(context, { rollup, owner: key.address });
  if (rollup.view.rollup.frozen) {
    for (const one of await older()) context.output.say(`Also: ${olderText(one, person.chain)}`);
  }
  rollup.assertOpen();
  const [waiting, sequencer] = [new Waiting(context), new SequencerClient(context, rollup.id)];
  const status = await sequencer.status();
  refuseGranters(context);
  const quoted = feeOf(context, { person, status });
  const { registration, ...sending } = await withKey(context, {
    ...plan,
    sequencer,
    waiting,
    older,
    fee: quoted,
  });
  const { fee } = sending;
  const preview = [
    ...(registration?.preview ?? []),
    ...previewOf(context, sending),
    ...(fee === quoted
      ? []
      : [`The fee includes ${textOf(fee - quoted, person.chain)} for the signing key.`]),
    ...(status.problem === "" ? [] : [`warning: ${status.problem}`]),
  ];
  if (!(await agree(context, preview))) return { status: "dry-run", hash: "", fee };
  await assertConfirmed(plan, fee + (registration === undefined ? 0n : publicFeesOf(registration)));
  plan.confirmed?.();
  if (registration !== undefined) await register(context, { ...sending, registration });
  return submit(context, sending);
}

/** The balance, pending operations counted, less every fee that the next operation takes. */
export async function maxOperation(context: CallContext, person: RollupPerson): Promise<bigint> {
  const sequencer = new SequencerClient(context, person.rollup.id);
  const quoted = feeOf(context, { person, status: await sequencer.status() });
  try {
    const { fee } = await withKey(context, {
      person,
      operation: { kind: "withdrawal", amount: 0n },
      doing: [],
      shown: "",
      sequencer,
      waiting: new Waiting(context),
      older: () => Promise.resolve([]),
      fee: quoted,
    });
    return (await sequencer.account(person.key.address)).balance - fee;
  } catch (error) {
    if (error instanceof CommandError && error.code === "FUNDS_INSUFFICIENT") return 0n;
    throw error;
  }
}

/** Drafts the key's registration if needed, and adds to the fee what the balance pays for it. */
async function withKey(
  context: CallContext,
  quoted: Sending,
): Promise<Sending & { readonly registration?: DraftedMessage & { readonly fee: bigint } }> {
  const { person } = quoted;
  const { rollup, key } = person;
  const withDebt = { ...quoted, fee: quoted.fee + (await feesOwed(quoted)) };
  await assertCovered(withDebt);
  const account = withQueue(rollup.view.tree, rollup.view.queue).find(key.address);
  if (account?.keyHash === signingKeysOf(person).keyHash) return withDebt;
  const registration = await draftDeposit(context, { person, amount: 0n });
  const { txFee = 0n, queueFee = 0n } = registration.owed ?? {};
  const sending = { ...withDebt, fee: withDebt.fee + txFee + queueFee, registration };
  if (sending.fee > withDebt.fee) await assertCovered(sending);
  return sending;
}

function refuseTxOptions({ options: { memo = "", gas = "auto" } }: CallContext): void {
  if (memo !== "") throw usage("a rollup operation has no memo; leave out --memo");
  if (gas !== "auto") throw usage("a rollup operation uses no gas; leave out --gas");
}

function feeOf(
  { options }: CallContext,
  { person, status }: { readonly person: RollupPerson; readonly status: SequencerStatus },
): bigint {
  const { chain, rollup } = person;
  if (status.rollupId !== rollup.id) {
    const message = `the sequencer serves rollup ${status.rollupId}, not ${rollup.id}`;
    throw new CommandError({ code: "NO_SEQUENCER", message });
  }
  const fees = options.operationFee ?? options.fees;
  const quoted = status.operationFee;
  if (fees === undefined && quoted >= 0n && quoted <= quotedFeeMax) return quoted;
  const given = fees === undefined ? undefined : amountIn(fees, chain);
  if (given !== undefined && given >= feeEnd) throw usage("--fees must be below 2^64 base units");
  if (given !== undefined && given >= quoted) return given;
  throw usage(`the sequencer asks a fee of ${textOf(quoted, chain)}; agree to it with --fees`);
}

/** The first operation after a step that the balance paid for settles its fees. */
async function feesOwed({ person, sequencer }: Sending): Promise<bigint> {
  const { key, rollup } = person;
  const { feesOwed: owed } = await holdingsOf(rollup, key.address);
  if (owed === 0n) return 0n;
  const { nonce } = await sequencer.account(key.address);
  return nonce > (rollup.view.tree.find(key.address)?.nonce ?? 0n) ? 0n : owed;
}

/** A signed overdraft would stay valid, and could be executed once the account has the coins. */
async function assertCovered({ person, operation, sequencer, older, fee }: Sending): Promise<void> {
  const { key, chain, rollup } = person;
  const needed = fee + ("amount" in operation ? operation.amount : 0n);
  const { balance: held } = await sequencer.account(key.address);
  if (held >= needed) return;
  const elsewhere = (await older()).map((one) => olderText(one, chain)).join(", and ");
  const advice =
    elsewhere === ""
      ? "add coins with `pyralog rollup deposit`"
      : `${key.name} also has ${elsewhere}`;
  throw new CommandError({
    code: "FUNDS_INSUFFICIENT",
    message:
      `${key.name} has ${textOf(held, chain)} in the rollup (number ${rollup.id}), ` +
      `pending operations counted, and needs ${textOf(needed, chain)} with the fee; ${advice}`,
    facts: { held, needed },
  });
}

function previewOf(context: CallContext, sending: Sending): readonly string[] {
  const { chain, key, rollup } = sending.person;
  return [
    `In rollup ${rollup.id} of ${chain.chainId}${chain.dev ? " (a development chain)" : ""}:`,
    `  ${partyText(context, { party: key, prefix: chain.prefix })}`,
    ...sending.doing.map((line) => `  ${line}`),
    `Fee: ${textOf(sending.fee, chain)}, to the sequencer at ${sending.sequencer.url}.`,
    `Public for ever: ${sending.shown} and the fee.`,
  ];
}

/** The operation can follow as soon as the sequencer has seen the registration in the queue. */
async function register(
  context: CallContext,
  { registration, person, sequencer, waiting }: Sending & { readonly registration: DraftedMessage },
): Promise<void> {
  const { height } = await (await sendMessage(context, registration)).included();
  context.output.say(`The signing key is queued at height ${height}.`);
  const keys = signingKeysOf(person);
  const isSeen = await waiting.until(async () => {
    const { keyHash } = await sequencer.account(person.key.address);
    return keyHash === keys.keyHash ? true : undefined;
  });
  if (isSeen === true) return;
  const message = "the sequencer has not seen the signing key, so nothing else was sent; try again";
  throw new CommandError({ code: "NO_SEQUENCER", message });
}

async function submit(context: CallContext, sending: Sending): Promise<Sent> {
  const { person, sequencer, waiting, fee } = sending;
  const lock = { directory: context.cacheDirectory, owner: person.key.address };
  const { signed, answer } = await withNonceLock(lock, async () => {
    const next = await signNext(sending);
    return { signed: next, answer: await unlessMissing(sequencer.submit(next)) };
  });
  const hash = operationHashOf(signed, person.rollup.domain);
  const sent: Sent = { status: "accepted", hash, fee };
  if (answer instanceof CommandError) {
    const advice = `the sequencer did not answer; check with \`pyralog rollup status ${hash}\``;
    if (!waiting.isWanted) throw notFinal(context, { ...sent, status: "unknown", advice });
    return awaitOperation(context, { ...sending, signed, sent: { ...sent, status: "unknown" } });
  }
  if (answer.kind === "refused") throw refusedBySequencer({ hash, reason: answer.error });
  return waiting.isWanted ? awaitOperation(context, { ...sending, signed, sent }) : sent;
}

async function signNext({ person, operation, sequencer, fee }: Sending): Promise<SignedIntent> {
  const { key, rollup } = person;
  const pending = (await sequencer.account(key.address)).nonce;
  const final = rollup.view.tree.find(key.address)?.nonce ?? 0n;
  const intent = {
    ...operation,
    owner: key.address,
    fee,
    nonce: pending > final ? pending : final,
  };
  return signIntent(intent, { keys: signingKeysOf(person), domain: rollup.domain });
}
