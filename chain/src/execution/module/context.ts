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

/** What one phase of a transaction (the ante handler, or one message) can access. */
export interface Context {
  readonly block: BlockFacts;
  readonly store: Store;
  readonly gas: GasMeter;
  readonly events: Events;
  /** The fee that the transaction paid; absent outside a transaction. */
  readonly fee?: Coins | undefined;
  /** The account whose coins paid the fee, which may be a granter. Only messages have it. */
  readonly feeSource?: Address | undefined;
  /** A simulation only measures gas, so a costly check may be charged for but skipped. */
  readonly isSimulated?: boolean | undefined;
  /**
   * Parses a nested message. The caller must check that its signers authorised it.
   * @throws TxError if its type is unknown, it fails the stateless checks, or it cannot be nested.
   */
  bind(message: Any): BoundMessage;
  /** Runs `part`, rolling back its writes and events if it fails. `what` names it in the log. */
  attempt<Value>(what: string, part: () => Value): Result<Value, TxError>;
  /** Like `attempt`, for a generator. */
  attemptWork<Value>(what: string, part: Work<Value>): Work<Result<Value, TxError>>;
}

/** The transaction's details that a message's own admission check receives. */
export interface AdmissionTerms {
  /** The offered fee, which a message with its own `admit` must pay itself. */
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
  /** The `module` attribute of the message's event. */
  readonly module: string;
  /** The messages that it executes in turn, as `MsgExec` does. */
  readonly nested: readonly BoundMessage[];
  /** The message in amino JSON, for signing; undefined if it has no amino form. */
  amino(bytes: Uint8Array): AminoValue | undefined;
  /**
   * Replaces the ante handler for a message that must be alone in its transaction. Its signer is a
   * one-time key without an account, whose signature is already verified. All of the message's
   * state changes happen here, atomically with the fee. @throws TxError
   */
  readonly admit?: ((context: Context, terms: AdmissionTerms) => void) | undefined;
  /** Exempts the message from gas prices. `admit` must then limit their number and gas. */
  readonly isFree?: boolean | undefined;
  /**
   * Returns the proofs required for admission, after running all cheaper checks. @throws TxError
   */
  readonly owed?: ((context: Context, terms: AdmissionTerms) => readonly OwedProof[]) | undefined;
  /** Returns the encoded response. @throws TxError, which rolls back all of the messages. */
  execute(context: Context): Uint8Array;
}
