/** Carries gossip exchanges over streams, as the caller and as the peer. */
import { Allowance, type Prng } from "@pyralog/chain/base";
import { CodecError } from "@pyralog/chain/codec";
import type { Crypto } from "@pyralog/chain/crypto";
import {
  LinkError,
  type Clock,
  type Log,
  type NodeAddress,
  type PeerId,
  type PeerNetwork,
  type PeerStream,
  type Timers,
} from "#ports";
import type { AddressBook } from "./machine/address-book.ts";
import { Exchange, gossipWire, type GossipMessage } from "./machine/gossip.ts";
import { discoveryLimits as limits } from "./machine/limits.ts";

export interface GossipParts {
  readonly self: PeerId;
  readonly book: AddressBook;
  readonly network: PeerNetwork;
  readonly crypto: Crypto;
  readonly prng: Prng;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
}

export function millisecondsOf(clock: Clock): number {
  return Number(clock.now() / 1_000_000n);
}

export class GossipDriver {
  readonly #parts: GossipParts;
  readonly #allowance: Allowance;

  constructor(parts: GossipParts) {
    this.#parts = parts;
    const { exchangesPerSecond: perSecond } = limits;
    const nowMs = parts.clock.monotonicMs();
    this.#allowance = new Allowance({ perSecond, max: 2 * perSecond, nowMs });
  }

  /** Notes the outcome in the book. @returns why the exchange failed, if it did */
  async call(to: NodeAddress): Promise<string | undefined> {
    const { book, network, clock } = this.#parts;
    try {
      const stream = await network.open(to, "gossip");
      const roundTripMs = await this.#within(stream, () => this.#lead(stream));
      book.reached(to.node, { nowMs: millisecondsOf(clock), roundTripMs });
      return undefined;
    } catch (error) {
      if (!isPeersFault(error)) throw error;
      book.failed(to.node, millisecondsOf(clock));
      return error.message;
    }
  }

  async serve(stream: PeerStream): Promise<void> {
    const nowMs = this.#parts.clock.monotonicMs();
    if (!this.#allowance.isLeft(nowMs)) return stream.close();
    this.#allowance.spend(1, nowMs);
    try {
      await this.#within(stream, () => this.#follow(stream));
    } catch (error) {
      if (!isPeersFault(error)) throw error;
    }
  }

  /** @returns the round-trip time of the first message */
  async #lead(stream: PeerStream): Promise<number> {
    const { clock } = this.#parts;
    const exchange = this.#exchangeWith(stream);
    const greeting = exchange.greet();
    const sentMs = clock.monotonicMs();
    const compared = await ask(stream, greeting);
    const roundTripMs = clock.monotonicMs() - sentMs;
    if (compared.isEqual) return roundTripMs;
    if (!exchange.take(await ask(stream, exchange.push(compared)))) throw this.#forged(stream);
    return roundTripMs;
  }

  async #follow(stream: PeerStream): Promise<void> {
    const exchange = this.#exchangeWith(stream);
    const compared = exchange.compare(await next(stream));
    if (compared.isEqual) return stream.send(gossipWire.encode(compared));
    const answer = exchange.answer(await ask(stream, compared));
    if (answer === undefined) throw this.#forged(stream);
    await stream.send(frameOf(answer));
  }

  #exchangeWith({ node }: PeerStream): Exchange {
    return new Exchange({ ...this.#parts, peer: node, nowMs: millisecondsOf(this.#parts.clock) });
  }

  #forged({ node }: PeerStream): LinkError {
    this.#parts.log.write("debug", "forged cluster record dropped", { peer: node });
    return new LinkError({ code: "STREAM_CLOSED", message: "the peer sent a forged record" });
  }

  async #within<Value>(stream: PeerStream, work: () => Promise<Value>): Promise<Value> {
    const cancel = this.#parts.timers.after(limits.exchangeMs, () => stream.close());
    try {
      return await work();
    } finally {
      cancel();
      stream.close();
    }
  }
}

async function ask(stream: PeerStream, said: GossipMessage): Promise<GossipMessage> {
  await stream.send(frameOf(said));
  return next(stream);
}

/** A frame must not be empty. */
function frameOf(said: GossipMessage): Uint8Array {
  const frame = gossipWire.encode(said);
  return frame.length > 0 ? frame : gossipWire.encode({ ...said, isEqual: true });
}

async function next(stream: PeerStream): Promise<GossipMessage> {
  const frame = await stream.receive();
  if (frame !== undefined) return gossipWire.decode(frame);
  throw new LinkError({ code: "STREAM_CLOSED", message: "the peer did not answer" });
}

function isPeersFault(error: unknown): error is Error {
  return error instanceof LinkError || error instanceof CodecError;
}
