/**
 * The file of a total's proof, or of one machine's part: a line of text that names the format, and
 * a protobuf message. A proof has one encoding.
 */
import {
  bigEndian,
  bytesFromText,
  concatBytes,
  equalBytes,
  fromBigEndian,
} from "@pyralog/chain/base";
import {
  bytes,
  CodecError,
  embedded,
  message,
  repeated,
  uint32,
  type Message,
} from "@pyralog/chain/codec";
import { commitmentFault, commitmentWire, totalsLimits, type Commitment } from "#totals-wires";
import type { Claim } from "./steps.ts";
import { TotalsError } from "./totals-error.ts";

export interface TotalFile {
  readonly kind: "total";
  /** The leaves of the tree of merges, from left to right. */
  readonly entries: readonly { readonly commitment: Commitment; readonly depth: number }[];
  /** Of the stored amounts. */
  readonly sum: bigint;
  readonly proof: Uint8Array;
}

/** Its proofs do not hide the amounts. */
export interface PartFile {
  readonly kind: "part";
  readonly commitment: Commitment;
  readonly subtrees: readonly (Claim & { readonly proof: Uint8Array })[];
}

export type ProofFile = TotalFile | PartFile;

const sumBytes = 16;
const name = (type: string): string => `pyralog.totals.file.${type}`;

const totalWire = message(name("Total"), {
  entries: repeated(
    1,
    message(name("Entry"), { commitment: embedded(1, commitmentWire), depth: uint32(2) }),
  ),
  sum: bytes(2),
  proof: bytes(3),
});

const subtreeWire = message(name("Subtree"), {
  level: uint32(1),
  digest: bytes(2),
  first: uint32(3),
  count: uint32(4),
  sum: bytes(5),
  proof: bytes(6),
});

const partWire = message(name("Part"), {
  commitment: embedded(1, commitmentWire),
  subtrees: repeated(2, subtreeWire),
});

const proofFileMagic = bytesFromText("pyralog-total");
const heads = {
  total: bytesFromText("pyralog-total 1\n"),
  part: bytesFromText("pyralog-total-part 1\n"),
};

export function isProofFile(file: Uint8Array): boolean {
  return startsWith(file, proofFileMagic);
}

export function encodeProofFile(file: ProofFile): Uint8Array {
  const body =
    file.kind === "total"
      ? totalWire.encode(packed(file))
      : partWire.encode({ ...file, subtrees: file.subtrees.map(packed) });
  return concatBytes([heads[file.kind], body]);
}

/** @throws TotalsError `TOTAL_FILE_INVALID` */
export function decodeProofFile(content: Uint8Array): ProofFile {
  if (content.length > totalsLimits.fileBytesMax) throw invalid("it is too large");
  const file = parse(content);
  if (!equalBytes(encodeProofFile(file), content)) throw invalid("it is damaged");
  for (const { commitment } of file.kind === "total" ? file.entries : [file]) {
    const fault = commitmentFault(commitment);
    if (fault !== undefined) throw invalid(fault);
  }
  return file;
}

function parse(content: Uint8Array): ProofFile {
  if (startsWith(content, heads.total)) {
    return { kind: "total", ...unpacked(decode(totalWire, content.subarray(heads.total.length))) };
  }
  if (startsWith(content, heads.part)) {
    const { commitment, subtrees } = decode(partWire, content.subarray(heads.part.length));
    return { kind: "part", commitment, subtrees: subtrees.map(unpacked) };
  }
  throw invalid(
    isProofFile(content)
      ? "it is of a newer release, or was copied as text; copy it as a binary file"
      : "`pyralog proof total` or `pyralog proof merge` did not write it",
  );
}

function decode<Value>(wire: Message<Value>, body: Uint8Array): Value {
  try {
    return wire.decode(body);
  } catch (error) {
    if (error instanceof CodecError) throw invalid("it is damaged");
    throw error;
  }
}

type WithSum<Value, Sum> = Omit<Value, "sum"> & { readonly sum: Sum };

function packed<Value extends { readonly sum: bigint }>(value: Value): WithSum<Value, Uint8Array> {
  return { ...value, sum: bigEndian(value.sum, sumBytes) };
}

function unpacked<Value extends { readonly sum: Uint8Array }>(
  value: Value,
): WithSum<Value, bigint> {
  if (value.sum.length !== sumBytes) throw invalid("it is damaged");
  return { ...value, sum: fromBigEndian(value.sum) };
}

function startsWith(content: Uint8Array, head: Uint8Array): boolean {
  return equalBytes(content.subarray(0, head.length), head);
}

function invalid(reason: string): TotalsError {
  return new TotalsError("TOTAL_FILE_INVALID", `the file is no proof of a total: ${reason}`);
}
