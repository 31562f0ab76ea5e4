/**
 * An account's history, from a node's event index: its transactions, and what blocks paid it
 * without one, such as unbonded stake, refunds and cross-cluster payments.
 */
import { ethereumResultWire } from "@pyralog/contracts/wires";
import { explainRefusal } from "#actions";
import {
  fetchBlockEvents,
  fetchBlocks,
  fetchChain,
  fetchStatus,
  searchBlocks,
  type Chain,
  type FoundEvent,
  type FoundTx,
  type Rpc,
} from "#client";
import { contextOf, partyOf, usage } from "#context";
import { displayFromAmount } from "#text";
import { describeTx, isEthereum } from "./describe-tx.ts";
import * as moves from "./movements.ts";
import { blockIndex, matchingTxs, merged, newestFirst, type Place } from "./search.ts";

export interface HistoryEntry {
  /** Undefined for what a block paid without a transaction. */
  readonly hash: string | undefined;
  readonly height: number;
  /** The block's time, in RFC 3339. */
  readonly time: string;
  readonly signed: boolean;
  readonly received: boolean;
  /** 0 unless the transaction failed; it then paid only its fee. */
  readonly code: number;
  readonly failure: string;
  /** What its signer did, in words. Like the memo, it may hold a stranger's text. */
  readonly summary: string;
  readonly memo: string;
  readonly movements: readonly moves.Movement[];
}

export interface HistoryOptions {
  /** Entries a page, from 1 to 1,000; 20 unless given. */
  readonly limit?: number | undefined;
  /** The `next` of the page before. */
  readonly before?: string | undefined;
  /** Only what the account signed, or only what paid it. */
  readonly role?: "signed" | "received" | undefined;
}

export interface HistoryPage {
  /** Newest first. */
  readonly entries: readonly HistoryEntry[];
  /** Undefined on the last page. New blocks do not shift later pages. */
  readonly next: string | undefined;
  /** The node's oldest block. Above 1, older entries may be missing. */
  readonly firstHeight: number;
}

type Hit = FoundTx | Place;
type Asked = HistoryOptions & { readonly address: string };

export const historyLimitMax = 1000;
const [searchSizeMin, searchSizeMax, blocksPerSearch] = [10, 100, 10];
/** The most headers that a node returns at once. */
const headersMax = 20n;
const readsAtOnce = 4;
const keys = {
  signed: ["message.sender"],
  received: ["transfer.recipient", "token_transfer.recipient"],
  /** Contracts and granters pay without signing. */
  others: ["transfer.sender", "token_transfer.sender"],
};

/** @throws ChainError `ADDRESS_INVALID`, `USAGE` */
export async function fetchHistory(rpc: Rpc, asked: Asked): Promise<HistoryPage> {
  const { limit = 20, role } = asked;
  if (!Number.isInteger(limit) || limit < 1 || limit > historyLimitMax) {
    throw usage(`the limit is a number from 1 to ${historyLimitMax}`);
  }
  if (![undefined, "signed", "received"].includes(role)) {
    throw usage("the role is signed or received");
  }
  const [chain, { firstHeight }] = await Promise.all([fetchChain(rpc), fetchStatus(rpc)]);
  const party = await partyOf(contextOf(rpc), { address: asked.address, prefix: chain.prefix });
  const owner = moves.ownerOf(party.address, chain.prefix);
  const before = placeFrom(asked.before) ?? { height: chain.height, index: blockIndex + 1 };
  const size = Math.min(Math.max(limit + 1, searchSizeMin), searchSizeMax);
  const hits: Hit[] = [];
  for await (const hit of hitsOf(rpc, { address: owner.address, role, before, size })) {
    if (hits.push(hit) > limit) break;
  }
  const shown = hits.slice(0, limit);
  const last = hits.length > limit ? shown.at(-1) : undefined;
  return {
    entries: await entriesOf(rpc, { hits: shown, owner, chain }),
    next: last && `${last.height}-${last.index}`,
    firstHeight: Number(firstHeight),
  };
}

/** @yields the pages of the whole history */
export async function* historyPages(rpc: Rpc, asked: Asked): AsyncGenerator<HistoryPage> {
  let { before } = asked;
  do {
    const page = await fetchHistory(rpc, { limit: historyLimitMax, ...asked, before });
    yield page;
    before = page.next;
  } while (before !== undefined);
}

function placeFrom(cursor: string | undefined): Place | undefined {
  if (cursor === undefined) return undefined;
  const [, height, index] = /^(\d{1,15})-(\d{1,10})$/.exec(cursor) ?? [];
  if (height !== undefined) return { height: BigInt(height), index: Number(index) };
  throw usage("`before` takes the `next` of the page before, such as 120-0");
}

function hitsOf(
  rpc: Rpc,
  asked: Pick<Asked, "address" | "role"> & { readonly before: Place; readonly size: number },
): AsyncGenerator<Hit, undefined> {
  const { address, role, before } = asked;
  const txs = (role === undefined ? Object.values(keys).flat() : keys[role]).map((key) =>
    matchingTxs(rpc, { ...asked, condition: `${key}='${address}'` }),
  );
  const blocks = newestFirst<Hit>(
    async ({ above, top, ...paging }) => {
      const range = `block.height>${above} AND block.height<=${top}`;
      const query = `transfer.recipient='${address}' AND ${range}`;
      const { total, heights } = await searchBlocks(rpc, { query, ...paging });
      return { total, hits: heights.map((height) => ({ height, index: blockIndex })) };
    },
    { before, size: blocksPerSearch },
  );
  return merged<Hit>(role === "signed" ? txs : [...txs, blocks]);
}

interface Reading {
  readonly owner: moves.Owner;
  readonly chain: Chain;
}

async function entriesOf(
  rpc: Rpc,
  { hits, ...reading }: Reading & { readonly hits: readonly Hit[] },
): Promise<readonly HistoryEntry[]> {
  const timeOf = createClock(rpc);
  const entryOf = async (hit: Hit): Promise<HistoryEntry> => {
    const [time, entry] = await Promise.all([
      timeOf(hit.height),
      "tx" in hit
        ? txEntry(hit, reading)
        : fetchBlockEvents(rpc, hit.height).then((events) => blockEntry(events, reading)),
    ]);
    const received = entry.movements.some(({ amount }) => amount > 0n);
    return { ...entry, height: Number(hit.height), time, received };
  };
  const entries: HistoryEntry[] = [];
  for (let at = 0; at < hits.length; at += readsAtOnce) {
    entries.push(...(await Promise.all(hits.slice(at, at + readsAtOnce).map(entryOf))));
  }
  return entries;
}

/** For descending heights; one request serves the blocks just below too. */
function createClock(rpc: Rpc): (height: bigint) => Promise<string> {
  let known: { readonly from: bigint; readonly blocks: ReturnType<typeof fetchBlocks> } | undefined;
  return async (height) => {
    if (known === undefined || height < known.from) {
      const from = height > headersMax ? height - headersMax + 1n : 1n;
      known = { from, blocks: fetchBlocks(rpc, { from, to: height }) };
    }
    return (await known.blocks).find((block) => block.height === height)?.time ?? "";
  };
}

type Undated = Omit<HistoryEntry, "height" | "time" | "received">;

function txEntry(found: FoundTx, { owner, chain }: Reading): Undated {
  const { hash, code, events } = found;
  const { sentences, memo } = describeTx(found, chain);
  const movements = isEthereum(found.tx)
    ? [
        ...moves.ethereumFeeIn(events, owner),
        ...moves.transfersIn(events, owner),
        ...moves.tokensIn(ethereumResultWire.decode(found.data).logs, owner),
      ]
    : moves.transfersIn(events, owner);
  const signed = events.some(
    (event) => event.type === "message" && moves.valueIn(event, "sender") === owner.address,
  );
  const failure = code === 0 ? "" : explainRefusal(found.log, chain.denominations);
  const more = sentences.length > 1 ? `, and ${sentences.length - 1} more` : "";
  return { hash, signed, code, failure, summary: `${sentences[0] ?? ""}${more}`, memo, movements };
}

const sources: Readonly<Partial<Record<moves.MovementKind, string>>> = {
  reward: "as a reward",
  staking: "of unbonded stake",
  governance: "of a proposal's deposit",
  storage: "from a storage deal",
  bounty: "of an expired bounty",
  "cross-cluster": "from a cross-cluster transaction",
};

function blockEntry(events: readonly FoundEvent[], { owner, chain }: Reading): Undated {
  const movements = moves.transfersIn(events, owner);
  const parts = movements
    .filter(({ amount }) => amount > 0n)
    .map((movement) => {
      const source = sources[movement.kind] ?? `from ${movement.counterparty}`;
      return `${displayFromAmount(movement, chain.denominations)} ${source}`;
    });
  const summary = `receives ${parts.join(", ")}`;
  return { hash: undefined, signed: false, code: 0, failure: "", summary, memo: "", movements };
}
