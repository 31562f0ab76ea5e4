import { bigEndian, bytesFromText, concatBytes, fromBigEndian } from "@pyralog/chain/base";

export const paramsKey = bytesFromText("shielded/\u0000");
export const verificationKeyKey = bytesFromText("shielded/\u0001");
export const accountingKey = bytesFromText("shielded/\u0002");
export const transfersPrefix = bytesFromText("shielded/\u0003");
const nullifiersPrefix = bytesFromText("shielded/\u0004");
export const frontierKey = bytesFromText("shielded/\u0005");
const anchorsPrefix = bytesFromText("shielded/\u0006");
export const expiryPrefix = bytesFromText("shielded/\u0007");
export const newestAnchorKey = bytesFromText("shielded/\u0008");
export const reservationsPrefix = bytesFromText("shielded/\u0009");

const numberBytes = 8;

export function transferKey(index: bigint): Uint8Array {
  return concatBytes([transfersPrefix, bigEndian(index, numberBytes)]);
}

/** `id` is the cross-cluster transaction's. */
export function reservationKey(id: bigint): Uint8Array {
  return concatBytes([reservationsPrefix, bigEndian(id, numberBytes)]);
}

/** Its value is the index of the transfer that spent the note, or the key of its reservation. */
export function nullifierKey(nullifier: Uint8Array): Uint8Array {
  return concatBytes([nullifiersPrefix, nullifier]);
}

/** Returns undefined if the nullifier's value says that the note is spent. */
export function reserverOf(value: Uint8Array): bigint | undefined {
  return value.length === numberBytes ? undefined : fromBigEndian(value.subarray(-numberBytes));
}

export function anchorKey(root: Uint8Array): Uint8Array {
  return concatBytes([anchorsPrefix, root]);
}

/** The time, in nanoseconds, from which a root is no longer a valid anchor. */
export interface Expiry {
  readonly time: bigint;
  readonly root: Uint8Array;
}

export function expiryKey({ time, root }: Expiry): Uint8Array {
  return concatBytes([expiryPrefix, bigEndian(time, numberBytes), root]);
}

export function expiryFromKey(inside: Uint8Array): Expiry {
  return {
    time: fromBigEndian(inside.subarray(0, numberBytes)),
    root: inside.slice(numberBytes),
  };
}
