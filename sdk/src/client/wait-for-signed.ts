import { fetchAccount } from "./queries/fetch-account.ts";
import { fetchStatus } from "./queries/fetch-status.ts";
import { findTx, type FoundTx } from "./find-tx.ts";
import type { Rpc } from "./rpc.ts";
import { ClientError } from "./client-error.ts";
import { waitForTx } from "./wait-for-tx.ts";

/** How long to poll for the transaction between two checks of the account's sequence. */
const lookMs = 1000;
/** One URL may balance over several nodes, some of them a few blocks behind. */
const blocksBehindMax = 10n;

/** As `waitForTx`, but returns "replaced" if another transaction has used the sequence. */
export async function waitForSigned(
  rpc: Rpc,
  signed: {
    readonly hash: string;
    readonly address: string;
    readonly sequence: bigint;
    readonly timeoutMs: number;
  },
): Promise<FoundTx | "replaced" | undefined> {
  const { hash, timeoutMs } = signed;
  const end = performance.now() + timeoutMs;
  let usedAt: bigint | undefined;
  do {
    const found = await waitForTx(rpc, { hash, timeoutMs: lookMs, hasAnswered: true });
    if (found !== undefined) return found;
    const head = await headUsing(rpc, signed);
    if (head === undefined) continue;
    usedAt ??= head;
    if (head > usedAt + blocksBehindMax) return (await findTx(rpc, hash)) ?? "replaced";
  } while (performance.now() < end);
  return undefined;
}

/** The latest height if the account is past `sequence`; undefined if not, or if the query fails. */
async function headUsing(
  rpc: Rpc,
  { address, sequence }: { readonly address: string; readonly sequence: bigint },
): Promise<bigint | undefined> {
  try {
    const account = await fetchAccount(rpc, address);
    const { height } = await fetchStatus(rpc);
    return account !== undefined && account.sequence > sequence ? height : undefined;
  } catch (error) {
    if (error instanceof ClientError) return undefined;
    throw error;
  }
}
