/** `pyralog account history`: the transactions that an account signed or was paid by. */
import { searchTxs, type FoundTx, type Rpc } from "@pyralog/sdk/client";
import { displayFromAmount, plain, type Amount } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { describeTx } from "../tx/describe-tx.ts";
import { describeEthereum, inOwnTerms, isEthereum } from "../tx/ethereum-tx.ts";

const pageSize = 100;
const limitMax = 1_000;

export async function showHistory(
  context: Context,
  asked: { readonly who: string | undefined; readonly limit: string },
): Promise<void> {
  const limit = /^\d{1,4}$/.test(asked.limit) ? Number(asked.limit) : 0;
  if (limit < 1 || limit > limitMax) throw usage(`--limit takes a number from 1 to ${limitMax}`);
  const { prefix, denominations } = await context.chain();
  const party = context.party(asked.who ?? context.fromName(), prefix);
  const { address } = context.spelled(party.address, prefix);
  const [signed, received] = await Promise.all([
    newest(context.rpc, { query: `message.sender='${address}'`, limit }),
    newest(context.rpc, { query: `transfer.recipient='${address}'`, limit }),
  ]);
  const all = [...new Map([...signed, ...received]).values()].toSorted(newestFirst);
  const display = (coin: Amount): string => displayFromAmount(coin, denominations);
  const denom = denominations[0]?.base ?? "apyr";
  const txs = [];
  for (const held of all.slice(0, limit)) {
    const found = await inOwnTerms(held);
    const lines = isEthereum(found.tx)
      ? await describeEthereum(found, { display, denom })
      : describeTx(found.tx, display);
    const roles = { signed: signed.has(held.hash), received: received.has(held.hash) };
    const { hash, height, code } = found;
    txs.push({ hash, height: String(height), code, ...roles, summary: (lines[0] ?? "").trim() });
  }
  const rows = txs.map((tx) => [
    tx.height,
    tx.hash,
    tx.signed ? "signed" : "received",
    plain(tx.code === 0 ? tx.summary : `failed: ${tx.summary}`),
  ]);
  context.output.answer({
    json: { address, txs },
    text:
      rows.length === 0
        ? `This node's blocks have no transaction of ${address}.`
        : tableFromRows(["height", "hash", "role", "what"], rows),
  });
}

/** The newest matching transactions, keyed by hash. */
async function newest(
  rpc: Rpc,
  { query, limit }: { readonly query: string; readonly limit: number },
): Promise<ReadonlyMap<string, FoundTx>> {
  const found = new Map<string, FoundTx>();
  const size = Math.min(limit, pageSize);
  for (let page = 1; ; page++) {
    const { total, txs } = await searchTxs(rpc, { query, page, size });
    for (const tx of txs) found.set(tx.hash, tx);
    if (page * size >= Math.min(total, limit)) return found;
  }
}

function newestFirst(one: FoundTx, other: FoundTx): number {
  return one.height === other.height ? other.index - one.index : Number(other.height - one.height);
}
