/** Decrypts the values that a transaction read. */
import { base64FromBytes, textFromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { bytesFromBech32, type Crypto } from "@pyralog/chain/crypto";
import { openReads } from "@pyralog/chain/modules";
import { createAddress } from "@pyralog/chain/types";
import type { Transaction } from "./outcome.ts";

export interface Reader {
  readonly crypto: Crypto;
  readonly secretKey: Uint8Array;
  readonly chainId: string;
}

export interface Read {
  readonly operator: string;
  readonly key: string;
  readonly value: string;
}

/** Missing keys have no entry. */
export function readsIn(found: Transaction, reader: Reader): readonly Read[] {
  return found.clusters.flatMap((participant) => {
    const { operator } = participant;
    const opened = open(participant, { ...reader, id: found.id });
    const ranges = opened?.responses.flatMap(({ responseRange }) => responseRange ?? []) ?? [];
    return ranges.flatMap(({ kvs }) => kvs.map((record) => ({ operator, ...readOf(record) })));
  });
}

/** The operators whose read values are present but cannot be decrypted. */
export function unreadableIn(found: Transaction, reader: Reader): readonly string[] {
  return found.clusters
    .filter((one) => one.sealedReads.length > 0)
    .filter((one) => open(one, { ...reader, id: found.id }) === undefined)
    .map(({ operator }) => operator);
}

function open(
  { operator, sealedReads: sealed }: Transaction["clusters"][number],
  reader: Reader & { readonly id: bigint },
): etcd.TxnResponse | undefined {
  const cluster = createAddress(bytesFromBech32(operator).bytes);
  return openReads({ ...reader, cluster, sealed });
}

function readOf({ key, value }: etcd.KeyValue): Omit<Read, "operator"> {
  return { key: shown(key), value: shown(value) };
}

function shown(bytes: Uint8Array): string {
  try {
    return textFromBytes(bytes);
  } catch (error) {
    if (error instanceof TypeError) return `base64:${base64FromBytes(bytes)}`;
    throw error;
  }
}
