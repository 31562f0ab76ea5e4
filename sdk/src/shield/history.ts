/** All that one viewing key sees of the pool. */
import { textFromAddress } from "@pyralog/circuits/notes";
import type { CallContext } from "#context";
import { explainOutflows } from "./outflows.ts";
import type { Outflow, PublicSide, Reader } from "./scan.ts";
import { syncScan } from "./sync.ts";

interface Entry {
  /** The note's place in the pool, by which a receipt names a payment. */
  readonly number: number;
  readonly amount: bigint;
  readonly memo: string;
  readonly height: number;
}

export interface ShieldedNote extends Entry {
  /** The height at which it was spent. */
  readonly spentAt: number | undefined;
  /** The pending cross-cluster transaction that has reserved it. */
  readonly reservedBy: bigint | undefined;
}

export interface ShieldedPayment extends Entry {
  /** `pyrshield1…` */
  readonly to: string;
}

/** Each list has the oldest first. */
export interface ShieldedHistory {
  /** Deposits, payments received and change, spent ones too. */
  readonly notes: readonly ShieldedNote[];
  /** Private payments to others. */
  readonly payments: readonly ShieldedPayment[];
  readonly withdrawals: readonly (PublicSide & { readonly height: number })[];
  /** Fees or withdrawals whose transactions this node has pruned. */
  readonly unexplained: readonly { readonly amount: bigint; readonly height: number }[];
}

export async function historyOf(context: CallContext, reader: Reader): Promise<ShieldedHistory> {
  const { scan, reserved } = await syncScan(context, reader);
  const { prefix } = await context.chain();
  const outflows = await explainOutflows(context, { scan, reader });
  return {
    notes: scan.notes.map((note) => ({
      ...entryOf(note),
      spentAt: note.spentAt === undefined ? undefined : Number(note.spentAt),
      reservedBy: reserved.get(note.nullifier),
    })),
    payments: scan.payments.map((payment) => ({
      ...entryOf(payment),
      to: textFromAddress(payment.to, prefix),
    })),
    withdrawals: outflows.flatMap(({ height, publicSide: side }) =>
      side === undefined || side.to === "" ? [] : [{ ...side, height: Number(height) }],
    ),
    unexplained: outflows.map(restOf).filter(({ amount }) => amount !== 0n),
  };
}

export function entryOf(
  note: Pick<Entry, "amount" | "memo"> & { readonly position: bigint; readonly height: bigint },
): Entry {
  const { position, amount, memo, height } = note;
  return { number: Number(position), amount, memo, height: Number(height) };
}

function restOf({ height, amount, publicSide: side }: Outflow): ShieldedHistory["unexplained"][0] {
  const known = side === undefined ? 0n : side.amount + side.fee;
  return { amount: amount - known, height: Number(height) };
}
