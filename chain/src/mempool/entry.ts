import type { CheckTxResponse, FeeBid } from "#abci";
import type { PeerId } from "./model.ts";

/** A transaction that the application accepted, waiting for a block. */
export interface Entry {
  readonly key: string;
  readonly tx: Uint8Array;
  /** What it offers for one unit of gas, rounded down; zero where the application names no fee. */
  readonly price: bigint;
  readonly fee: bigint;
  /** Undefined if it cannot be replaced. */
  readonly bid: FeeBid | undefined;
  readonly sequence: bigint;
  readonly sender: Sender | undefined;
  /** The peer that brought it; nobody where a client did. */
  readonly source: PeerId | undefined;
  /** Peers that hold it for certain: they sent or announced it. Transactions may share the list. */
  holders: readonly PeerId[];
  readonly addedMs: number;
  /** The height after which the application last accepted it. */
  checkedAt: bigint;
  gone: boolean;
}

/** Whose transactions count together, in ascending order of their sequence. */
export interface Sender {
  readonly name: string;
  /** A sender that the application named, and not merely the peer that a transaction came from. */
  readonly named: boolean;
  entries: Entry[];
}

/** What waits, as whoever looks into the pool sees it. */
export interface SentTx {
  readonly tx: Uint8Array;
  readonly sender: string;
  readonly sequence: bigint;
}

export function sentTx({ tx, sender, sequence }: Entry): SentTx {
  return { tx, sender: sender?.name ?? "", sequence };
}

export interface SenderEvent {
  readonly sender: string;
  readonly sequence: bigint;
  readonly fee: bigint;
}

/** As many as 2^256 has: nothing that the application names has more. */
const leadingDigits = /^\d{1,78}/;

/** The application's `mempool` event: sender, sequence and fee, or nothing. */
export function senderEventOf(response: CheckTxResponse): SenderEvent | undefined {
  const event = response.events.find((candidate) => candidate.type === "mempool");
  if (event === undefined) return undefined;
  let sender = "";
  let sequence = "";
  let fee = "";
  for (const { key, value } of event.attributes) {
    if (key === "sender") sender = value;
    if (key === "sequence") sequence = value;
    if (key === "fee") fee = value;
  }
  if (sender === "") return undefined;
  return { sender, sequence: leadingNumber(sequence), fee: leadingNumber(fee) };
}

/** A coin's denomination may follow the number, as in `2000apyr`. */
function leadingNumber(text: string): bigint {
  return BigInt(leadingDigits.exec(text)?.[0] ?? 0);
}
