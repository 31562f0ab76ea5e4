/**
 * A module's grants, with an index by grantee and a queue by expiration. A grant's id is granter,
 * grantee and message type; an allowance has no message type.
 */
import { bytesFromText, concatBytes, defined, type Work } from "@pyralog/chain/base";
import { authz, type PageRequest } from "@pyralog/chain/codec";
import { paginate, type Invariant, type Page, type Store } from "@pyralog/chain/execution";
import { createAddress, type Address, type Time } from "@pyralog/chain/types";
import type { Parties } from "./parties.ts";
import { isExpired, type Timestamp } from "./terms.ts";

export interface GrantId extends Parties {
  readonly typeUrl?: string;
}

export interface Listed extends Parties {
  readonly grant: authz.Grant;
}

interface Listing {
  readonly store: Store;
  readonly request: PageRequest | undefined;
}

const addressBytes = 20;
const timeBytes = 12;
const present = Uint8Array.of(1);

export class GrantTable {
  readonly #module: string;
  readonly prefix: Uint8Array;
  readonly #byGrantee: Uint8Array;
  readonly #queue: Uint8Array;

  constructor(module: string) {
    this.#module = module;
    this.prefix = bytesFromText(`${module}/\u0001`);
    this.#byGrantee = bytesFromText(`${module}/\u0002`);
    this.#queue = bytesFromText(`${module}/\u0003`);
  }

  get(store: Store, id: GrantId): authz.Grant | undefined {
    return this.#read(store, encodeId(id));
  }

  /** The id must be unused. */
  add(store: Store, { id, grant }: { readonly id: GrantId; readonly grant: authz.Grant }): void {
    this.update(store, { id, grant });
    for (const key of this.#indexKeys(encodeId(id), grant)) store.set(key, present);
  }

  /** The expiration must be the stored one. */
  update(store: Store, { id, grant }: { readonly id: GrantId; readonly grant: authz.Grant }): void {
    store.set(concatBytes([this.prefix, encodeId(id)]), authz.grantWire.encode(grant));
  }

  /** Returns whether the grant existed. */
  delete(store: Store, id: GrantId): boolean {
    return this.#delete(store, encodeId(id));
  }

  /** Deletes at most `count` expired grants, the oldest first. */
  prune(store: Store, { now, count }: { readonly now: Time; readonly count: number }): void {
    const due: Uint8Array[] = [];
    for (const [key] of store.scan({ prefix: this.#queue })) {
      const inside = key.slice(this.#queue.length);
      if (due.length === count || !isExpired(decodeTime(inside), now)) break;
      due.push(inside.subarray(timeBytes));
    }
    for (const id of due) this.#delete(store, id);
  }

  /** The grants of one granter, or of one granter to one grantee. */
  pageOfGranter(parties: readonly Address[], listing: Listing): Work<Page<Listed>> {
    const start = concatBytes(parties);
    return paginate({
      ...listing,
      prefix: concatBytes([this.prefix, start]),
      take: (key, value) => listedFrom(concatBytes([start, key]), value),
    });
  }

  pageOfGrantee(grantee: Address, listing: Listing): Work<Page<Listed>> {
    return paginate({
      ...listing,
      prefix: concatBytes([this.#byGrantee, grantee]),
      take: (key) => {
        const id = swapParties(concatBytes([grantee, key]));
        const grant = defined(this.#read(listing.store, id), "an indexed grant exists");
        return { ...decodeParties(id), grant };
      },
    });
  }

  /** Both indexes hold exactly the stored grants. */
  invariant(): Invariant {
    const check: Invariant["check"] = ({ store }) => {
      let unmatched = [this.#byGrantee, this.#queue].reduce(
        (sum, prefix) => sum + [...store.scan({ prefix })].length,
        0,
      );
      for (const [key, value] of store.scan({ prefix: this.prefix })) {
        const id = key.subarray(this.prefix.length);
        const keys = this.#indexKeys(id, authz.grantWire.decode(value));
        if (!keys.every((each) => store.has(each))) return "a grant is missing from an index";
        unmatched -= keys.length;
      }
      return unmatched === 0 ? undefined : `${unmatched} index entries have no grant`;
    };
    return { name: `${this.#module}: indexes`, scope: "whole", check };
  }

  #read(store: Store, id: Uint8Array): authz.Grant | undefined {
    return store.read(concatBytes([this.prefix, id]), authz.grantWire);
  }

  #delete(store: Store, id: Uint8Array): boolean {
    const grant = this.#read(store, id);
    if (grant === undefined) return false;
    store.delete(concatBytes([this.prefix, id]));
    for (const key of this.#indexKeys(id, grant)) store.delete(key);
    return true;
  }

  #indexKeys(id: Uint8Array, { expiration }: authz.Grant): readonly Uint8Array[] {
    const byGrantee = concatBytes([this.#byGrantee, swapParties(id)]);
    if (expiration === undefined) return [byGrantee];
    return [byGrantee, concatBytes([this.#queue, encodeTime(expiration), id])];
  }
}

/** Decodes a pair under `GrantTable.prefix`, whose key is given without that prefix. */
export function listedFrom(id: Uint8Array, value: Uint8Array): Listed {
  return { ...decodeParties(id), grant: authz.grantWire.decode(value) };
}

function encodeId({ granter, grantee, typeUrl = "" }: GrantId): Uint8Array {
  return concatBytes([granter, grantee, bytesFromText(typeUrl)]);
}

function decodeParties(id: Uint8Array): Parties {
  return {
    granter: createAddress(id.slice(0, addressBytes)),
    grantee: createAddress(id.slice(addressBytes, 2 * addressBytes)),
  };
}

function swapParties(id: Uint8Array): Uint8Array {
  const { granter, grantee } = decodeParties(id);
  return concatBytes([grantee, granter, id.subarray(2 * addressBytes)]);
}

function encodeTime({ seconds, nanos }: Timestamp): Uint8Array {
  const view = new DataView(new ArrayBuffer(timeBytes));
  view.setBigUint64(0, seconds);
  view.setUint32(8, nanos);
  return new Uint8Array(view.buffer);
}

function decodeTime({ buffer, byteOffset }: Uint8Array): Timestamp {
  const view = new DataView(buffer, byteOffset, timeBytes);
  return { seconds: view.getBigUint64(0), nanos: view.getUint32(8) };
}
