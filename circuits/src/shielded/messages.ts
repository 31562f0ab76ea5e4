/** Stateless checks, which accept only canonical encodings. */
import type { MessageValue } from "@pyralog/chain/codec";
import { amountFromText, TxError, type Addresses } from "@pyralog/chain/execution";
import type { Address } from "@pyralog/chain/types";
import { ciphertextBytes, fieldFromBytes, type shieldedWires } from "#notes";
import { shieldedRefusals } from "./refusals.ts";

type DepositMessage = MessageValue<typeof shieldedWires.depositWire>;
type TransferMessage = MessageValue<typeof shieldedWires.transferWire>;

/** Common to the pool's messages: two nullifiers, two outputs and the proof. */
export interface JoinSplitParts {
  readonly anchor: Uint8Array;
  readonly nullifiers: readonly Uint8Array[];
  readonly outputs: readonly { readonly commitment: Uint8Array; readonly ciphertext: Uint8Array }[];
  readonly proof: Uint8Array;
}

export interface Deposit extends JoinSplitParts {
  readonly depositor: Address;
  readonly amount: bigint;
}

export interface Transfer extends JoinSplitParts {
  readonly sender: Address;
  /** The recipient of a withdrawal; undefined for a transfer within the pool. */
  readonly receiver: Address | undefined;
  readonly amount: bigint;
}

const proofBytes = 256;
const amountEnd = 2n ** 128n;

export function parseDeposit(message: DepositMessage, addresses: Addresses): Deposit {
  const depositor = addresses.require(message.depositor, "depositor");
  const amount = parseAmount(message.amount);
  if (amount === 0n) throw new TxError(shieldedRefusals.TRANSFER_INVALID, "nothing is deposited");
  return { ...parseParts(message), depositor, amount };
}

export function parseTransfer(message: TransferMessage, addresses: Addresses): Transfer {
  const sender = addresses.require(message.sender, "sender");
  const amount = parseAmount(message.amount);
  const receiver =
    message.receiver === "" ? undefined : addresses.require(message.receiver, "receiver");
  if ((receiver === undefined) !== (amount === 0n)) {
    const detail = "a withdrawal has a receiver and an amount, a payment neither";
    throw new TxError(shieldedRefusals.RECEIVER_INVALID, detail);
  }
  return { ...parseParts(message), sender, receiver, amount };
}

export function parseParts({ anchor, nullifiers, outputs, proof }: JoinSplitParts): JoinSplitParts {
  const [first, second] = nullifiers;
  if (
    first === undefined ||
    second === undefined ||
    nullifiers.length > 2 ||
    outputs.length !== 2
  ) {
    throw new TxError(shieldedRefusals.TRANSFER_INVALID, "two notes are spent, and two are made");
  }
  const numbers = [anchor, ...nullifiers, ...outputs.map(({ commitment }) => commitment)];
  const values = numbers.map(fieldFromBytes);
  if (values.includes(undefined)) {
    const detail = "a number is 32 bytes and below the field's order";
    throw new TxError(shieldedRefusals.TRANSFER_INVALID, detail);
  }
  if (values[1] === values[2]) {
    throw new TxError(shieldedRefusals.NULLIFIER_SPENT, "one note is spent twice");
  }
  if (
    proof.length !== proofBytes ||
    outputs.some(({ ciphertext }) => ciphertext.length !== ciphertextBytes)
  ) {
    const detail = `a proof has ${proofBytes} bytes, and a ciphertext ${ciphertextBytes}`;
    throw new TxError(shieldedRefusals.TRANSFER_INVALID, detail);
  }
  return { anchor, nullifiers, outputs, proof };
}

/** Requires the canonical form, because the proof covers the number but not its text. */
function parseAmount(text: string): bigint {
  const amount = amountFromText(text);
  if (amount !== undefined && amount < amountEnd && amount.toString() === text) return amount;
  const detail = "an amount is a whole number below 2^128, without leading zeros";
  throw new TxError(shieldedRefusals.TRANSFER_INVALID, detail);
}
