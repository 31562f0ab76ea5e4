/**
 * The context passed to handlers. It supports partial rollback (`attempt`) and nested messages,
 * such as a governance proposal's.
 */
import { ok, refused, type Result, type Work } from "#base";
import type { LoudFailure } from "#abci";
import type { Any } from "#codec";
import type { Addresses } from "./addresses.ts";
import type { Coins } from "./coins.ts";
import type { Events } from "./events.ts";
import { blockRefusalFrom, refusalFrom } from "./failures.ts";
import { limits } from "../limits.ts";
import type { GasMeter } from "../state/gas.ts";
import type { BlockFacts, BoundMessage, Context } from "./context.ts";
import type { MessageType } from "./module.ts";
import type { Overlay } from "../state/overlay.ts";
import { refusals, TxError } from "./refusals.ts";
import type { Store } from "../state/store.ts";

export interface MessageTypes {
  readonly addresses: Addresses;
  readonly messages: ReadonlyMap<string, MessageType>;
}

/** Binds one transaction's messages, and bounds the number and depth of those nested in them. */
export function bindMessages(messages: readonly Any[], types: MessageTypes): BoundMessage[] {
  const binding = { types, depth: 0, count: { bound: messages.length } };
  return messages.map((message) => bindMessage(message, binding));
}

interface Binding {
  readonly types: MessageTypes;
  readonly depth: number;
  /** Shared by all levels. */
  readonly count: { bound: number };
}

/** @throws TxError `TX_DECODE` for an unknown type, or the type's stateless check's error. */
function bindMessage({ typeUrl, value }: Any, binding: Binding): BoundMessage {
  const { types } = binding;
  const type = types.messages.get(typeUrl);
  if (type === undefined) {
    const detail = `unable to resolve type URL ${typeUrl.slice(0, 128)}`;
    throw new TxError(refusals.TX_DECODE, detail);
  }
  return type.bind(value, types.addresses, (nested) => bindNested(nested, binding));
}

function bindNested(message: Any, { types, depth, count }: Binding): BoundMessage {
  if (depth === limits.nestingMax) {
    throw new TxError(refusals.TX_DECODE, `messages nested more than ${limits.nestingMax} deep`);
  }
  if (++count.bound > limits.messagesMax) {
    throw new TxError(refusals.TX_DECODE, `more than ${limits.messagesMax} messages`);
  }
  const bound = bindMessage(message, { types, depth: depth + 1, count });
  if (bound.admit === undefined && bound.owed === undefined) return bound;
  // Admission and proofs are checked only for a transaction's top-level messages.
  const detail = `${bound.typeUrl.slice(0, 128)} can stand in a transaction only`;
  throw new TxError(refusals.INVALID_REQUEST, detail);
}

/** Emits action, sender and module in one event, because searches match within one event. */
export function announce(context: Context, message: BoundMessage): void {
  const [sender] = message.signers;
  context.events.emit("message", {
    action: message.typeUrl,
    sender: sender === undefined ? "" : context.block.addresses.text(sender),
    module: message.module,
  });
}

export interface HandlerSetup {
  readonly block: BlockFacts;
  readonly store: Store;
  readonly gas: GasMeter;
  readonly events: Events;
  readonly fee?: Coins;
  readonly feeSource?: Context["feeSource"];
  readonly isSimulated?: boolean;
  readonly overlay: Overlay;
  readonly types: MessageTypes;
  readonly loud: LoudFailure[];
  /** True in BeginBlock and EndBlock, where a failed assertion must not stop the node. */
  readonly isBlockWork: boolean;
}

export class HandlerContext implements Context {
  readonly block: BlockFacts;
  readonly store: Store;
  readonly gas: GasMeter;
  readonly events: Events;
  readonly fee: Coins | undefined;
  readonly feeSource: Context["feeSource"];
  readonly isSimulated: boolean | undefined;
  readonly #setup: HandlerSetup;

  constructor(setup: HandlerSetup) {
    this.block = setup.block;
    this.store = setup.store;
    this.gas = setup.gas;
    this.events = setup.events;
    this.fee = setup.fee;
    this.feeSource = setup.feeSource;
    this.isSimulated = setup.isSimulated;
    this.#setup = setup;
  }

  bind(message: Any): BoundMessage {
    return bindNested(message, { types: this.#setup.types, depth: 0, count: { bound: 0 } });
  }

  attempt<Value>(what: string, part: () => Value): Result<Value, TxError> {
    const takeBack = this.#bookmark(what);
    try {
      return ok(part());
    } catch (error) {
      return refused(takeBack(error));
    }
  }

  *attemptWork<Value>(what: string, part: Work<Value>): Work<Result<Value, TxError>> {
    const takeBack = this.#bookmark(what);
    try {
      return ok(yield* part);
    } catch (error) {
      return refused(takeBack(error));
    }
  }

  /** Returns a function that rolls back to this point and converts the exception. */
  #bookmark(what: string): (error: unknown) => TxError {
    const { overlay } = this.#setup;
    const [written, eventMark] = [overlay.mark(), this.events.mark()];
    return (error) => {
      overlay.revert(written);
      this.events.revert(eventMark);
      const refusal = this.#refusalFrom(error, what);
      // Running out of gas cannot be caught, or the handler would continue unpaid.
      if (refusal.code === refusals.OUT_OF_GAS.code) throw refusal;
      return refusal;
    };
  }

  #refusalFrom(error: unknown, where: string): TxError {
    const { isBlockWork, loud } = this.#setup;
    return isBlockWork
      ? blockRefusalFrom(error, { where, loud })
      : refusalFrom(error, { where, loud });
  }
}
