/**
 * The file of `history prove`: one entry, and its path to a head of the log. The entry's fields are
 * readable, and the leaf is encoded from them, so nothing that the file shows is unchecked.
 */
import {
  base64FromBytes,
  bytesFromBase64,
  bytesFromHex,
  bytesFromText,
  ChainError,
  equalBytes,
  hexFromBytes,
} from "#base";
import type { etcd } from "#codec";
import { verifyInclusion, type TreeHead } from "#merkle";
import { historyLeafHash, historyLogId, isOpenedBy } from "./leaf.ts";

/** Where a verifier finds the head. Only the chain can confirm it. */
export interface HistoryAnchor {
  readonly chainId: string;
  /** The operator address of the cluster that anchored it. */
  readonly cluster: string;
  /** The block that did. */
  readonly height: number;
  /** Among the anchors of the log. */
  readonly number: number;
}

export interface HistoryProof {
  readonly log: Pick<etcd.HistoryLog, "id" | "prefix" | "nonce">;
  /** Without a salt, the proof says nothing of the value. */
  readonly record: etcd.HistoryRecord;
  readonly head: TreeHead;
  readonly path: readonly Uint8Array[];
  /** Undefined if the head is only the cluster's own statement. */
  readonly anchor: HistoryAnchor | undefined;
}

/**
 * - `HISTORY_PROOF_MALFORMED`: the JSON is no proof file.
 * - `HISTORY_PROOF_INVALID`: its entry is not in the tree of its head.
 */
export class HistoryProofError extends ChainError<
  "HISTORY_PROOF_MALFORMED" | "HISTORY_PROOF_INVALID"
> {}

const format = "pyralog-history-proof/1";
const lenient = new TextDecoder("utf-8", { ignoreBOM: true });

/** Checks everything but whether the head is anchored. @throws HistoryProofError */
export function checkHistoryProof({ log, record, head, path }: HistoryProof): void {
  const { index, entry, salt, value } = record;
  const id = historyLogId(log);
  if (id === undefined || !equalBytes(id, log.id)) throw invalid("the log has another prefix");
  if (!equalBytes(entry.key.subarray(0, log.prefix.length), log.prefix)) {
    throw invalid("the key is outside the log's prefix");
  }
  if (salt.length + value.length > 0 && !isOpenedBy(entry, record)) {
    throw invalid("the value is not the one that was logged");
  }
  if (!verifyInclusion({ head, index, path, leafHash: historyLeafHash(entry) })) {
    throw invalid("the entry is not in the log");
  }
}

export function historyProofToJson({ log, record, head, path, anchor }: HistoryProof): object {
  const { kind, key, revision, timeMs, origin, source, user, commitment } = record.entry;
  return {
    format,
    log: {
      id: hexFromBytes(log.id),
      prefix: jsonFromBytes(log.prefix),
      nonce: hexFromBytes(log.nonce),
    },
    index: record.index,
    entry: { kind, key: jsonFromBytes(key), revision, timeMs, origin, source, user },
    value: jsonFromBytes(record.value),
    salt: hexFromBytes(record.salt),
    commitment: hexFromBytes(commitment),
    head: { size: head.size, root: hexFromBytes(head.root) },
    path: path.map((hash) => hexFromBytes(hash)),
    ...(anchor && { anchor }),
  };
}

/** Refuses unknown fields, which a reader could take for proved. @throws HistoryProofError */
export function historyProofFromJson(json: unknown): HistoryProof {
  const file = new Fields(json, "the file");
  if (file.text("format") !== format) throw malformed(`its format is not ${format}`);
  const [log, entry, head] = [file.object("log"), file.object("entry"), file.object("head")];
  const anchor = file.has("anchor") ? file.object("anchor") : undefined;
  const proof = {
    log: { id: log.hex("id"), prefix: log.bytes("prefix"), nonce: log.hex("nonce") },
    record: {
      index: file.count("index"),
      entry: {
        kind: entry.text("kind"),
        key: entry.bytes("key"),
        revision: entry.count("revision"),
        timeMs: entry.count("timeMs"),
        origin: entry.text("origin"),
        source: entry.text("source"),
        user: entry.text("user"),
        commitment: file.hex("commitment"),
      },
      salt: file.hex("salt"),
      value: file.bytes("value"),
    },
    head: { size: head.count("size"), root: head.hex("root") },
    path: file.hashes("path"),
    anchor: anchor && {
      chainId: anchor.text("chainId"),
      cluster: anchor.text("cluster"),
      height: anchor.count("height"),
      number: anchor.count("number"),
    },
  };
  for (const fields of [file, log, entry, head, anchor]) fields?.end();
  return proof;
}

/** Text is a string, and anything else `{ base64 }`: JSON takes six bytes for a control code. */
function jsonFromBytes(bytes: Uint8Array): string | { readonly base64: string } {
  const text = lenient.decode(bytes);
  const isText = equalBytes(bytesFromText(text), bytes) && !/[^\P{Cc}\t\n\r]/u.test(text);
  return isText ? text : { base64: base64FromBytes(bytes) };
}

class Fields {
  readonly #left: Map<string, unknown>;
  readonly #name: string;

  constructor(json: unknown, name: string) {
    if (typeof json !== "object" || json === null) throw malformed(`${name} is no object`);
    this.#left = new Map(Object.entries(json));
    this.#name = name;
  }

  has(name: string): boolean {
    return this.#left.has(name);
  }

  object(name: string): Fields {
    return new Fields(this.#take(name), name);
  }

  text(name: string): string {
    const value = this.#take(name);
    if (typeof value !== "string" || !value.isWellFormed()) throw malformed(`${name} is no text`);
    return value;
  }

  count(name: string): number {
    const value = this.#take(name);
    if (typeof value === "number" && Number.isSafeInteger(value) && value >= 0) return value;
    throw malformed(`${name} is no whole number`);
  }

  hex(name: string): Uint8Array {
    return fromHex(this.#take(name), name);
  }

  hashes(name: string): readonly Uint8Array[] {
    const list = this.#take(name);
    if (!Array.isArray(list)) throw malformed(`${name} is no list`);
    return list.map((hash: unknown) => fromHex(hash, name));
  }

  bytes(name: string): Uint8Array {
    if (typeof this.#left.get(name) === "string") return bytesFromText(this.text(name));
    const wrapped = this.object(name);
    const text = wrapped.text("base64");
    wrapped.end();
    return decoded(() => bytesFromBase64(text), `${name} is no base64`);
  }

  end(): void {
    const [name] = this.#left.keys();
    if (name !== undefined) throw malformed(`${this.#name} has an unknown field`);
  }

  #take(name: string): unknown {
    const value = this.#left.get(name);
    if (!this.#left.delete(name)) throw malformed(`${this.#name} lacks ${name}`);
    return value;
  }
}

function fromHex(value: unknown, name: string): Uint8Array {
  if (typeof value !== "string") throw malformed(`${name} is no hex`);
  return decoded(() => bytesFromHex(value), `${name} is no hex`);
}

function decoded(decode: () => Uint8Array, reason: string): Uint8Array {
  try {
    return decode();
  } catch (error) {
    throw error instanceof ChainError ? malformed(reason) : error;
  }
}

function malformed(reason: string): HistoryProofError {
  const message = `this is no history proof: ${reason}`;
  return new HistoryProofError({ code: "HISTORY_PROOF_MALFORMED", message });
}

function invalid(reason: string): HistoryProofError {
  const message = `the history proof is false: ${reason}`;
  return new HistoryProofError({ code: "HISTORY_PROOF_INVALID", message });
}
