/** Reads a prefix at one revision, and keeps each record's hash and amount in a snapshot. */
import { compareBytes, concatBytes, emptyBytes } from "@pyralog/chain/base";
import type { Any } from "@pyralog/chain/codec";
import { amountOf, encodeSlot, TotalsError, type Terms } from "@pyralog/circuits/totals";
import {
  commitWire,
  termsFault,
  totalsLimits,
  type Commitment,
} from "@pyralog/circuits/totals-wires";
import { ClientError } from "#client";
import { CommandError, usage, type CallContext } from "#context";
import {
  createProgress,
  onNode,
  rangeOf,
  readPages,
  recordsText,
  revisionFrom,
  shown,
  type DataPlace,
  type Page,
} from "#data";
import { plain } from "#text";
import { writeSnapshot, type Snapshot } from "./snapshot.ts";

export interface TotalRequest extends Terms {
  readonly prefix: string;
  /** What becomes of a record that lacks the field. */
  readonly missing: "refuse" | "zero";
  /** Defaults to the current revision. */
  readonly revision: string | undefined;
}

type Tally = Pick<Commitment, "count" | "missing" | "revision">;

export async function takeSnapshot(
  context: CallContext,
  order: TotalRequest & {
    readonly place: DataPlace;
    readonly owner: string;
    readonly home: string;
  },
): Promise<Snapshot> {
  const { prefix, field, decimals, signed, place, owner, home } = order;
  const fault = termsFault(order);
  if (fault !== undefined) throw usage(fault);
  const range = { ...rangeOf({ key: prefix, isPrefix: true }), revision: revisionFrom(order) };
  const report = createProgress(context.output, "Read");
  const fill = async (append: (slots: Uint8Array) => void): Promise<Omit<Commitment, "root">> => {
    const tally = await onNode(context, {
      place,
      work: (_, connection) =>
        copySlots(readPages(connection, range), { ...order, append, report }),
    });
    return { ...tally, owner, prefix, field, decimals, signed };
  };
  try {
    const seed = crypto.getRandomValues(new Uint8Array(32));
    return await writeSnapshot(home, {
      seed,
      fill,
      report: createProgress(context.output, "Hashed"),
    });
  } catch (error) {
    if (!(error instanceof Error && "syscall" in error)) throw error;
    throw usage(`the snapshot cannot be kept in ${home}, so nothing was sent: ${error.message}`);
  }
}

export function commitMessageOf({ commitment }: Snapshot): Any {
  return { typeUrl: `/${commitWire.name}`, value: commitWire.encode(commitment) };
}

/** Every record is summed or refused; none is skipped. */
export async function copySlots(
  pages: AsyncIterable<Page> | Iterable<Page>,
  asked: TotalRequest & {
    append(slots: Uint8Array): void;
    report(count: { readonly done: number; readonly total: number }): void;
  },
): Promise<Tally> {
  const { recordsMax } = totalsLimits;
  let [count, missing, revision, last] = [0, 0, 0n, emptyBytes];
  for await (const page of pages) {
    if (page.total > recordsMax) throw usage(`a total holds ${recordsText(recordsMax)} at most`);
    const slots: Uint8Array[] = [];
    for (const { key, value } of page.records) {
      if (compareBytes(last, key) >= 0) {
        const message = "the cluster returned keys out of order";
        throw new ClientError({ code: "ANSWER_MALFORMED", message });
      }
      last = key;
      const amount = amountIn({ key, value }, asked);
      if (amount === undefined) missing++;
      slots.push(encodeSlot({ key, value, amount: amount ?? 0n }, asked));
    }
    asked.append(concatBytes(slots));
    [count, revision] = [count + slots.length, page.revision];
    asked.report({ done: count, total: page.total });
  }
  if (count > missing) return { count: BigInt(count), missing: BigInt(missing), revision };
  const [prefix, field] = [plain(asked.prefix), plain(asked.field)];
  const absent =
    count === 0 ? `no key begins with "${prefix}"` : `no record under "${prefix}" has "${field}"`;
  const message = `${absent} at revision ${revision}; nothing was sent`;
  throw new CommandError({ code: "KEY_UNKNOWN", message });
}

function amountIn(
  { key, value }: { readonly key: Uint8Array; readonly value: Uint8Array },
  request: TotalRequest,
): bigint | undefined {
  const refusal = (reason: string): Error =>
    new TotalsError(
      "AMOUNT_INVALID",
      plain(`the record ${shown(key)} cannot be summed, so nothing was sent: ${reason}`),
    );
  let amount: bigint | undefined;
  try {
    amount = amountOf(value, request);
  } catch (error) {
    throw error instanceof TotalsError ? refusal(error.message) : error;
  }
  if (amount !== undefined || request.missing === "zero") return amount;
  throw refusal(`it has no top-level field "${request.field}"; --missing zero counts it as 0`);
}
