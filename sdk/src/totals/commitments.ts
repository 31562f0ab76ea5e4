/** The commitments that the chain's module `totals` keeps. */
import { hexFromBytes } from "@pyralog/chain/base";
import { queryWires, type Commitment, type Published } from "@pyralog/circuits/totals-wires";
import { allPages, ClientError, queryApp, type Rpc } from "#client";
import { partyOf, type CallContext } from "#context";

/** What an account has committed to. All of it is public. */
export interface TotalCommitment {
  readonly owner: string;
  /** In hex. */
  readonly root: string;
  readonly prefix: string;
  readonly revision: bigint;
  readonly count: number;
  readonly field: string;
  readonly decimals: number;
  /** If false, a proof also shows that no amount is negative. */
  readonly signed: boolean;
  /** How many of the records lack the field, and count as 0. */
  readonly missing: number;
}

export interface PublishedTotal extends TotalCommitment {
  readonly height: number;
  /** The block's time, as ISO 8601. */
  readonly time: string;
}

/** The Cosmos SDK's code for a path that no module serves. */
const unknownRequest = 6;

export async function fetchPublished(
  rpc: Rpc,
  { owner, root }: Pick<Commitment, "owner" | "root">,
): Promise<Published | undefined> {
  const path = "/pyralog.totals.v1.Query/Commitment";
  const query = { path, method: queryWires.Commitment, request: { owner, root } };
  return (await queryApp(rpc, query).catch(explain)).published;
}

/** The oldest first. */
export async function listTotalCommitments(
  context: CallContext,
  address: string,
): Promise<readonly PublishedTotal[]> {
  const owner = await spelledOwner(context, address);
  const path = "/pyralog.totals.v1.Query/Commitments";
  const all = await allPages(async (pagination) => {
    const query = { path, method: queryWires.Commitments, request: { owner, pagination } };
    const page = await queryApp(context.rpc, query).catch(explain);
    return { items: page.commitments, pagination: page.pagination };
  });
  return all.map(publishedOf).toSorted((one, other) => one.height - other.height);
}

/** In the spelling that the chain stores. */
export async function spelledOwner(context: CallContext, address: string): Promise<string> {
  const { prefix } = await context.chain();
  return context.spelled((await partyOf(context, { address, prefix })).address, prefix).address;
}

export function commitmentOf(commitment: Commitment): TotalCommitment {
  const { root, count, missing } = commitment;
  return {
    ...commitment,
    root: hexFromBytes(root),
    count: Number(count),
    missing: Number(missing),
  };
}

export function publishedOf({ commitment, height, time }: Published): PublishedTotal {
  const date = new Date(Number(time / 1_000_000n));
  return { ...commitmentOf(commitment), height: Number(height), time: date.toISOString() };
}

function explain(error: unknown): never {
  if (!(error instanceof ClientError) || error.facts["appCode"] !== unknownRequest) throw error;
  const message = "this chain has no provable totals until its upgrade `recovery`";
  throw new ClientError({ code: "QUERY_REFUSED", message, cause: error });
}
