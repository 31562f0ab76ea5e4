/** The public types of actors. They refer to no internal type. */

export interface ActorAddress {
  readonly type: string;
  readonly id: string;
}

export interface ActorMessage {
  readonly method: string;
  /** Any JSON value. */
  readonly payload?: unknown;
}

/** A handler's view of its actor. All changes commit atomically after the handler returns. */
export interface Actor<State> extends ActorAddress {
  /** Change it in place, or replace it. `undefined` deletes it. */
  state: State;
  /** Stable across retries of this message, so it can serve as an idempotency key. */
  readonly messageId: string;
  send(message: ActorAddress & ActorMessage): void;
  /** Replaces the timer of this name. It fires once, not before its time. */
  setTimer(name: string, message: ActorMessage & { readonly afterMs: number }): void;
  cancelTimer(name: string): void;
}

export interface ActorType<State = unknown> {
  /** The state of an actor that has none yet; `{}` by default. */
  readonly initial?: State;
  /** By method. The result is the reply; a throw makes the message run again. */
  readonly on: Readonly<Record<string, Handler<State>>>;
}

/** A method's type, so that a handler may declare the payload that it expects. */
type Handler<State> = { run(actor: Actor<State>, payload: unknown): unknown }["run"];

export interface SendOptions {
  readonly payload?: unknown;
  /** The idempotency id: an actor takes a message with the same id once. Random by default. */
  readonly id?: string | undefined;
}

export interface ActorReference {
  /** Resolves when the message is durable. `isNew` is false if the actor knew its id already. */
  send(method: string, options?: SendOptions): Promise<{ id: string; isNew: boolean }>;
  /** Sends, and resolves with the reply. After a timeout, call again with the same id. */
  call(
    method: string,
    options?: SendOptions & { readonly timeoutMs?: number | undefined },
  ): Promise<unknown>;
  /** Undefined if the actor has none. */
  state(): Promise<unknown>;
}

export interface DeadLetter extends ActorAddress, ActorMessage {
  readonly messageId: string;
  readonly error: string;
}

export interface WorkerOptions {
  /** A worker that is silent for so long loses its actors; 10 by default. */
  readonly leaseSeconds?: number | undefined;
  /** After so many failures a message is a dead letter; 5 by default. */
  readonly attempts?: number | undefined;
  /** A message whose method no worker has is a dead letter after so long; 900 by default. */
  readonly methodWaitSeconds?: number | undefined;
  /** Time limit of a handler; 30,000 by default. */
  readonly timeoutMs?: number | undefined;
  /** How long idempotency ids and replies are kept at least; 3,600 by default. */
  readonly retentionSeconds?: number | undefined;
  /** Receives the failures that the worker survives. */
  readonly log?: (line: string) => void;
}
