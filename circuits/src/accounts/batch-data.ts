/**
 * The canonical encoding of a batch's operations. Each is a byte for its kind (plus 128 if it opens
 * an account), then those of these fields that it has: `from` and `to` (3 bytes each), the new
 * owner (20), amount and fee (a length byte, then big-endian without leading zeros), and the key
 * hash or data root (32).
 */
import { bigEndian, concatBytes, equalBytes, fromBigEndian, ok } from "@pyralog/chain/base";
import { bytesFromField, isFieldElement } from "#notes";
import { refusal, type Checked } from "./accounts-error.ts";
import { amountEnd, feeEnd, leavesMax, operationsMax, ownerBytes } from "./limits.ts";
import { kindCodes, slotOf, type Operation } from "./operation.ts";

const opensFlag = 128;
const indexBytes = 3;
const fieldBytes = 32;

/** The longest operation is a deposit that opens an account. */
export const operationBytesMax = 1 + indexBytes + ownerBytes + 17 + fieldBytes;

export function encodeBatch(operations: readonly Operation[]): Uint8Array {
  return concatBytes(operations.flatMap(partsOf));
}

/** Refuses empty data, which would be a batch of padding alone. */
export function decodeBatch(data: Uint8Array): Checked<readonly Operation[]> {
  const reader = new Reader(data);
  const operations: Operation[] = [];
  while (!reader.isAtEnd && operations.length < operationsMax) {
    const operation = readOperation(reader);
    if (operation === undefined || !isInRange(operation)) {
      return refusal("BATCH_DATA_INVALID", `Operation ${operations.length} is malformed.`);
    }
    operations.push(operation);
  }
  if (operations.length === 0) return refusal("BATCH_DATA_INVALID", "The batch is empty.");
  // Also catches truncation, leading zeros, a misplaced flag and too many operations.
  if (equalBytes(encodeBatch(operations), data)) return ok(operations);
  const rule = `the canonical encoding of at most ${operationsMax} operations`;
  return refusal("BATCH_DATA_INVALID", `The batch data is not ${rule}.`);
}

function partsOf(operation: Operation): readonly Uint8Array[] {
  const opens = "opens" in operation ? operation.opens : undefined;
  return [
    Uint8Array.of(kindCodes[operation.kind] + (opens === undefined ? 0 : opensFlag)),
    ...("from" in operation ? [bigEndian(BigInt(operation.from), indexBytes)] : []),
    ...("to" in operation ? [bigEndian(BigInt(operation.to), indexBytes)] : []),
    ...(opens === undefined ? [] : [opens]),
    ...("amount" in operation ? amountParts(operation.amount) : []),
    ...("fee" in operation ? amountParts(operation.fee) : []),
    ...("keyHash" in operation ? [bytesFromField(operation.keyHash)] : []),
    ...("dataRoot" in operation ? [bytesFromField(operation.dataRoot)] : []),
  ];
}

function amountParts(amount: bigint): readonly Uint8Array[] {
  const length = amount === 0n ? 0 : (amount.toString(16).length + 1) >> 1;
  return [Uint8Array.of(length), bigEndian(amount, length)];
}

function readOperation(reader: Reader): Operation | undefined {
  const tag = Number(reader.number(1));
  const index = (): number => Number(reader.number(indexBytes));
  const amount = (): bigint => reader.number(Number(reader.number(1)));
  const credit = () => ({
    to: index(),
    opens: tag >= opensFlag ? reader.bytes(ownerBytes) : undefined,
    amount: amount(),
  });
  const field = (): bigint => reader.number(fieldBytes);
  switch (tag % opensFlag) {
    case kindCodes.deposit:
      return { kind: "deposit", ...credit(), keyHash: field() };
    case kindCodes.transfer:
      return { kind: "transfer", from: index(), ...credit(), fee: amount() };
    case kindCodes.withdrawal:
      return { kind: "withdrawal", from: index(), amount: amount(), fee: amount() };
    case kindCodes.forcedExit:
      return { kind: "forcedExit", from: index(), amount: amount() };
    case kindCodes.commitment:
      return { kind: "commitment", from: index(), fee: amount(), dataRoot: field() };
    default:
      return undefined;
  }
}

function isInRange(operation: Operation): boolean {
  const { from, to, amount, fee, payload } = slotOf(operation);
  const areIndicesValid = from < leavesMax && to < leavesMax;
  return areIndicesValid && amount < amountEnd && fee < feeEnd && isFieldElement(payload);
}

/** Reads zeros beyond the end. */
class Reader {
  readonly #data: Uint8Array;
  #offset = 0;

  constructor(data: Uint8Array) {
    this.#data = data;
  }

  get isAtEnd(): boolean {
    return this.#offset >= this.#data.length;
  }

  bytes(length: number): Uint8Array {
    const bytes = new Uint8Array(length);
    bytes.set(this.#data.subarray(this.#offset, this.#offset + length));
    this.#offset += length;
    return bytes;
  }

  number(length: number): bigint {
    return fromBigEndian(this.bytes(length));
  }
}
