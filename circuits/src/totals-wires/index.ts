/** The package pyralog.totals.v1: commitments to the amounts that a total's proof sums. */
import { bytesFromText, concatBytes } from "@pyralog/chain/base";
import {
  bool,
  bytes,
  embedded,
  message,
  optional,
  pageRequestWire,
  pageResponseWire,
  repeated,
  string,
  uint32,
  uint64,
  type MessageValue,
} from "@pyralog/chain/codec";

const name = (type: string): string => `pyralog.totals.v1.${type}`;

export const totalsLimits = {
  /** The chunks of the highest join level in circuits/totals. */
  recordsMax: 2048 * 2 ** 12,
  /** Of pairwise merges; a proof therefore holds 256 commitments at most. */
  mergeDepthMax: 8,
  decimalsMax: 18,
  prefixBytesMax: 256,
  fieldBytesMax: 64,
  /** Of a file with a proof, or with one machine's part. */
  fileBytesMax: 4 * 1024 * 1024,
} as const;

const commitmentFields = {
  owner: string(1),
  /** Four Goldilocks elements, little-endian: the hash of the salted chunks. */
  root: bytes(2),
  count: uint64(3),
  prefix: string(4),
  revision: uint64(5),
  field: string(6),
  /** Amounts are whole multiples of ten to the minus this. */
  decimals: uint32(7),
  /** If false, a proof also shows that no amount is negative. */
  signed: bool(8),
  /** How many of the records lack the field, and count as 0. */
  missing: uint64(9),
};

export const commitmentWire = message(name("Commitment"), commitmentFields);
export type Commitment = MessageValue<typeof commitmentWire>;

export const commitWire = message(name("MsgCommit"), commitmentFields);

export const publishedWire = message(name("PublishedCommitment"), {
  commitment: embedded(1, commitmentWire),
  height: uint64(2),
  /** The block's time, in nanoseconds since 1970. */
  time: uint64(3),
});
export type Published = MessageValue<typeof publishedWire>;

export const queryWires = {
  /** `published` is absent if the owner has not committed to the root. */
  Commitment: {
    request: message(name("QueryCommitmentRequest"), { owner: string(1), root: bytes(2) }),
    response: message(name("QueryCommitmentResponse"), { published: optional(1, publishedWire) }),
  },
  /** The commitments of one owner, by root. */
  Commitments: {
    request: message(name("QueryCommitmentsRequest"), {
      owner: string(1),
      pagination: optional(2, pageRequestWire),
    }),
    response: message(name("QueryCommitmentsResponse"), {
      commitments: repeated(1, publishedWire),
      pagination: optional(2, pageResponseWire),
    }),
  },
};

/** The key of a published commitment, within the module's state. */
export function commitmentPath(owner: Uint8Array, root: Uint8Array): Uint8Array {
  return concatBytes([Uint8Array.of(1), owner, root]);
}

/** Returns why the terms of a total are invalid, if they are. */
export function termsFault(
  terms: Pick<Commitment, "prefix" | "field" | "decimals">,
): string | undefined {
  const { prefixBytesMax, fieldBytesMax, decimalsMax } = totalsLimits;
  const { prefix, field, decimals } = terms;
  if (bytesFromText(prefix).length > prefixBytesMax) {
    return `the prefix has more than ${prefixBytesMax} bytes`;
  }
  if (field === "" || bytesFromText(field).length > fieldBytesMax) {
    return `a field's name has 1 to ${fieldBytesMax} bytes`;
  }
  const isValid = Number.isInteger(decimals) && decimals >= 0 && decimals <= decimalsMax;
  return isValid ? undefined : `the decimal places are a whole number from 0 to ${decimalsMax}`;
}

/** Returns why a commitment is invalid, if it is. It does not check the owner. */
export function commitmentFault(commitment: Commitment): string | undefined {
  const { root, count, revision, missing } = commitment;
  const { recordsMax } = totalsLimits;
  if (root.length !== 32) return "a root has 32 bytes";
  if (revision >= 2n ** 63n) return "a revision is below 2^63";
  if (count < 1n || count > recordsMax) return `a commitment holds 1 to ${recordsMax} records`;
  return missing < count ? termsFault(commitment) : "at least one record must have the field";
}
