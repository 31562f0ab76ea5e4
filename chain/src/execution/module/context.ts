/** A message and the context that it runs in. Each refers to the other. */
import type { OwedProof } from "#abci";
import type { Any } from "#codec";
import type { Result, Work } from "#base";
import type { Address, Height, Time } from "#types";
import type { Addresses } from "./addresses.ts";
import type { AminoValue } from "../tx/amino-json.ts";
import type { Coins } from "./coins.ts";
import type { Events } from "./events.ts";
import type { GasMeter } from "../state/gas.ts";
import type { ChainIdentity } from "./identity.ts";
import type { TxError } from "./refusals.ts";
import type { Store } from "../state/store.ts";

/** The block that a transaction runs in, or would run in. */
export interface BlockFacts {
  readonly chain: ChainIdentity;
  readonly addresses: Addresses;
  readonly height: Height;
  readonly time: Time;
}

/** What one phase of a transaction (its ante chain, one message) may touch. */
export interface Context {
  readonly block: BlockFacts;
  readonly store: Store;
  readonly gas: GasMeter;
  readonly events: Events;
  /** What the transaction has paid; absent outside a transaction. */
  readonly fee?: Coins | undefined;
  /** Only its gas counts, so a costly check may be charged for and left out. */
  readonly isSimulated?: boolean | undefined;
  /**
   * A message that another one carries. Whoever runs it has seen to it that its signers agree.
   * @throws TxError where this chain does not know it, its stateless checks refuse it, or it can
   * stand in a transaction only.
   */
  bind(message: Any): BoundMessage;
  /**
   * Runs a part that may fail alone: its writes and events are then taken back. `what` names it
   * for the log.
   */
  attempt<Value>(what: string, part: () => Value): Result<Value, TxError>;
  /** As `attempt`, for a part that pauses on the way. */
  attemptWork<Value>(what: string, part: Work<Value>): Work<Result<Value, TxError>>;
}

/** What a message is told of its transaction before it is let in. */
export interface AdmissionTerms {
  /** What the transaction offers. A message with its own admission pays it from where it can. */
  readonly fee: Coins;
  readonly gasLimit: bigint;
  readonly feeCollector: Address;
}

/** A message of a transaction: parsed, its stateless checks passed. */
export interface BoundMessage {
  readonly typeUrl: string;
  readonly responseTypeUrl: string;
  /** Whose signatures the message needs, in order. */
  readonly signers: readonly Address[];
  /** What the message's event calls its module. */
  readonly module: string;
  /** What an amino JSON signer saw of these bytes; nothing where the message has no amino form. */
  amino(bytes: Uint8Array): AminoValue | undefined;
  /**
   * In place of the account's ante chain, for a message that stands alone in its transaction. No
   * account signs: the only signer's key was made for this transaction, and its signature is
   * checked before. Whatever the message is to change it changes here, with the fee or not at all.
   * @throws TxError
   */
  readonly admit?: ((context: Context, terms: AdmissionTerms) => void) | undefined;
  /** No gas price applies. `admit` must then bound how many there can be, and their gas. */
  readonly isFree?: boolean | undefined;
  /**
   * The proofs that must hold before the transaction is let in. Whatever refuses the message for
   * less is looked at first. @throws TxError
   */
  readonly owed?: ((context: Context, terms: AdmissionTerms) => readonly OwedProof[]) | undefined;
  /** Answers with the encoded response. @throws TxError and rolls back all messages. */
  execute(context: Context): Uint8Array;
}
