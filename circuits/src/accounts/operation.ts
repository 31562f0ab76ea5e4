/** An operation as batch data records it: enough to rebuild the tree, with no signature. */
import { fieldFromOwner } from "./account.ts";

interface Credit {
  readonly to: number;
  /** The owner, if this operation creates the account `to`. */
  readonly opens: Uint8Array | undefined;
  readonly amount: bigint;
}

interface Signed {
  readonly from: number;
  readonly fee: bigint;
}

export type Operation =
  | ({ readonly kind: "deposit"; readonly keyHash: bigint } & Credit)
  | ({ readonly kind: "transfer" } & Signed & Credit)
  | ({ readonly kind: "withdrawal"; readonly amount: bigint } & Signed)
  | { readonly kind: "forcedExit"; readonly from: number; readonly amount: bigint }
  | ({ readonly kind: "commitment"; readonly dataRoot: bigint } & Signed);

/** Code 0 is padding, which fills a batch's unused slots and is not recorded. */
export const kindCodes = {
  deposit: 1,
  transfer: 2,
  withdrawal: 3,
  forcedExit: 4,
  commitment: 5,
} as const;

/** An operation of any kind as the circuit sees it. Fields that its kind lacks are zero. */
export interface Slot {
  readonly kind: bigint;
  readonly from: bigint;
  readonly to: bigint;
  readonly amount: bigint;
  readonly fee: bigint;
  /** A deposit's key hash or a commitment's root. */
  readonly payload: bigint;
  readonly opens: bigint;
}

export const paddingSlot: Slot = {
  kind: 0n,
  from: 0n,
  to: 0n,
  amount: 0n,
  fee: 0n,
  payload: 0n,
  opens: 0n,
};

export function slotOf(operation: Operation): Slot {
  const opens = "opens" in operation ? operation.opens : undefined;
  const dataRoot = "dataRoot" in operation ? operation.dataRoot : 0n;
  return {
    kind: BigInt(kindCodes[operation.kind]),
    from: "from" in operation ? BigInt(operation.from) : 0n,
    to: "to" in operation ? BigInt(operation.to) : 0n,
    amount: "amount" in operation ? operation.amount : 0n,
    fee: "fee" in operation ? operation.fee : 0n,
    payload: "keyHash" in operation ? operation.keyHash : dataRoot,
    opens: opens === undefined ? 0n : fieldFromOwner(opens),
  };
}

/** The three field elements by which a proof is bound to a slot. */
export function wordsOf(slot: Slot): bigint[] {
  return [termsOf(slot) | (slot.from << 200n) | (slot.to << 224n), slot.payload, slot.opens];
}

/** Kind (8 bits), amount (128) and fee (64) in one field element. */
export function termsOf({ kind, amount, fee }: Pick<Slot, "kind" | "amount" | "fee">): bigint {
  return kind | (amount << 8n) | (fee << 136n);
}
