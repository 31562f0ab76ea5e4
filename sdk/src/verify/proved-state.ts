/**
 * The chain's state under one verified app hash, read from a node key by key with proofs. Code that
 * reads state is synchronous, so it is run again until it asks for nothing that is not fetched.
 */
import {
  bytesFromLatin1,
  compareBytes,
  concatBytes,
  hexFromBytes,
  latin1FromBytes,
} from "@pyralog/chain/base";
import { storeKeysWire } from "@pyralog/chain/execution";
import { verifyStateProof, type KeyScan, type StateReader } from "@pyralog/chain/merkle";
import { attempt, JsonNode, type Header } from "@pyralog/chain/types";
import type { Rpc } from "#client";
import { notProvable, VerifyError } from "./verify-error.ts";

/** The tree orders keys by their hashes, so no proof shows that a list of keys is complete. */
export interface Listing {
  /** Keys that are proved present or absent, whether the node lists them or not. */
  readonly keys: readonly Uint8Array[];
  /** Describes what the node could still omit; undefined if `keys` is complete. */
  readonly unproved: string | undefined;
}

/** Returns undefined for a prefix whose list must not be used unless it is complete. */
type ListingOf = (prefix: Uint8Array, state: StateReader) => Listing | undefined;

const requestsAtOnce = 16;
const slash = 0x2f;

export class ProvedState {
  /** Describes the entries that may be missing from the lists read so far. */
  readonly unproved = new Set<string>();
  readonly #rpc: Rpc;
  readonly #header: Header;
  readonly #listingOf: ListingOf;
  readonly #values = new Map<string, Uint8Array | undefined>();
  readonly #listed = new Map<string, readonly string[]>();

  constructor(rpc: Rpc, options: { readonly header: Header; readonly listingOf: ListingOf }) {
    this.#rpc = rpc;
    this.#header = options.header;
    this.#listingOf = options.listingOf;
  }

  /** The height whose state the header commits to. */
  get height(): bigint {
    return this.#header.height - 1n;
  }

  /** @throws VerifyError, or what `read` throws on the proved state */
  async run<Value>(what: string, read: (state: StateReader) => Value): Promise<Value> {
    for (;;) {
      const wanted: Wanted = { keys: new Set(), prefixes: new Set(), isProvable: true };
      let outcome: () => Value;
      try {
        const value = read(this.#reader(wanted));
        outcome = () => value;
      } catch (error) {
        outcome = () => {
          throw error;
        };
      }
      if (wanted.keys.size + wanted.prefixes.size === 0) {
        if (wanted.isProvable) return outcome();
        throw notProvable(what);
      }
      await inTurns([...wanted.prefixes], (prefix) => this.#list(prefix));
      await inTurns([...wanted.keys], (key) => this.#prove(key));
    }
  }

  #reader(wanted: Wanted): StateReader {
    const reader: StateReader = {
      get: (key) => {
        const text = latin1FromBytes(key);
        if (!this.#values.has(text)) wanted.keys.add(text);
        return this.#values.get(text);
      },
      scan: (scan) => {
        const keys = this.#keysUnder(scan.prefix, { reader, wanted });
        return inOrder(keys, scan).flatMap((key) => {
          const value = reader.get(key);
          return value === undefined ? [] : [[key, value] as const];
        });
      },
    };
    return reader;
  }

  #keysUnder(
    prefix: Uint8Array,
    { reader, wanted }: { readonly reader: StateReader; readonly wanted: Wanted },
  ): readonly Uint8Array[] {
    const listing = this.#listingOf(prefix, reader);
    if (listing === undefined) wanted.isProvable = false;
    if (listing?.unproved === undefined) return listing?.keys ?? [];
    this.unproved.add(listing.unproved);
    const listed = this.#listed.get(latin1FromBytes(prefix));
    if (listed === undefined) wanted.prefixes.add(latin1FromBytes(prefix));
    const all = new Set([...listing.keys.map((key) => latin1FromBytes(key)), ...(listed ?? [])]);
    return [...all].map((key) => bytesFromLatin1(key));
  }

  async #list(text: string): Promise<void> {
    const prefix = bytesFromLatin1(text);
    const suffixes = await this.#ask(prefix, {
      kind: "keys",
      parse: (response) => storeKeysWire.decode(response.get("value").base64()).suffixes,
    });
    const keys = suffixes.map((suffix) => latin1FromBytes(concatBytes([prefix, suffix])));
    await inTurns(keys, async (key) => {
      await this.#prove(key);
      if (this.#values.get(key) === undefined)
        throw this.#failed("lists a key that is absent", key);
    });
    this.#listed.set(text, keys);
  }

  async #prove(text: string): Promise<void> {
    const key = bytesFromLatin1(text);
    const { value, proof } = await this.#ask(key, {
      kind: "key",
      parse: (response) => ({
        value: response.get("value").base64(),
        proof: response.get("proofOps").get("ops").list()[0]?.get("data").base64(),
      }),
    });
    const claim = { root: this.#header.appHash, key, ...(value.length === 0 ? {} : { value }) };
    if (proof === undefined || !verifyStateProof({ ...claim, proof })) {
      throw this.#failed("gives a value whose proof does not match the verified header", text);
    }
    this.#values.set(text, claim.value);
  }

  async #ask<Value>(
    key: Uint8Array,
    query: { readonly kind: "key" | "keys"; readonly parse: (response: JsonNode) => Value },
  ): Promise<Value> {
    const end = key.indexOf(slash);
    const result = await this.#rpc.call("abci_query", {
      path: `/store/${latin1FromBytes(key.subarray(0, end))}/${query.kind}`,
      data: hexFromBytes(key.subarray(end + 1)),
      height: this.height.toString(),
      prove: query.kind === "key",
    });
    const parsed = attempt(() => {
      const response = new JsonNode(result).get("response");
      const isRefused = response.get("code").uint32() !== 0;
      return isRefused ? { log: response.get("log").text() } : { value: query.parse(response) };
    });
    if (parsed.kind === "ok" && "value" in parsed.value) return parsed.value.value;
    const reason = parsed.kind === "ok" ? parsed.value.log : "a malformed answer";
    throw this.#failed(`gives no proof (${reason})`, latin1FromBytes(key));
  }

  #failed(what: string, key: string): VerifyError {
    const store = key.slice(0, key.indexOf("/"));
    const message =
      `${this.#rpc.url} ${what}, in the ${store} module at height ${this.height}; ` +
      "do not trust this node, and ask another one";
    return new VerifyError({ code: "PROOF_FAILED", message, facts: { store } });
  }
}

/** The keys and prefixes that one run needed but that were not fetched yet. */
interface Wanted {
  readonly keys: Set<string>;
  readonly prefixes: Set<string>;
  isProvable: boolean;
}

function inOrder(keys: readonly Uint8Array[], { from, reverse }: KeyScan): readonly Uint8Array[] {
  const sign = reverse === true ? -1 : 1;
  return keys
    .filter((key) => from === undefined || sign * compareBytes(key, from) >= 0)
    .toSorted((one, other) => sign * compareBytes(one, other));
}

async function inTurns(
  items: readonly string[],
  fetch: (item: string) => Promise<void>,
): Promise<void> {
  for (let from = 0; from < items.length; from += requestsAtOnce) {
    await Promise.all(items.slice(from, from + requestsAtOnce).map((item) => fetch(item)));
  }
}
