import type { Any } from "@pyralog/chain/codec";
import { govWires } from "@pyralog/governance/gov";
import { allPages } from "../all-pages.ts";
import { queryApp } from "../query-app.ts";
import type { Rpc } from "../rpc.ts";

const path = (method: string): string => `/cosmos.gov.v1.Query/${method}`;
const { queryWires } = govWires;

/** All, or those on which an account has voted. */
export function fetchProposals(rpc: Rpc, voter = ""): Promise<readonly govWires.Proposal[]> {
  return allPages(async (page) => {
    const { proposals: items, pagination } = await queryApp(rpc, {
      path: path("Proposals"),
      method: queryWires.Proposals,
      request: { proposalStatus: 0, voter, depositor: "", pagination: page },
    });
    return { items, pagination };
  });
}

export async function fetchProposal(rpc: Rpc, proposalId: bigint): Promise<govWires.Proposal> {
  const method = queryWires.Proposal;
  return (await queryApp(rpc, { path: path("Proposal"), method, request: { proposalId } }))
    .proposal;
}

export async function fetchTally(rpc: Rpc, proposalId: bigint): Promise<govWires.TallyMessage> {
  const method = queryWires.TallyResult;
  return (await queryApp(rpc, { path: path("TallyResult"), method, request: { proposalId } }))
    .tally;
}

export async function fetchVotingRules(rpc: Rpc): Promise<govWires.Params> {
  const method = queryWires.Params;
  return (await queryApp(rpc, { path: path("Params"), method, request: { paramsType: "" } }))
    .params;
}

export interface Tried {
  readonly failedReason: string;
  readonly changes: readonly {
    readonly module: string;
    readonly key: Uint8Array;
    readonly before: Uint8Array;
    readonly after: Uint8Array;
  }[];
}

/** Executes a proposal's messages on a copy of the state, which the node discards. */
export function tryProposal(
  rpc: Rpc,
  request: { readonly proposalId: bigint; readonly messages: readonly Any[] },
): Promise<Tried> {
  const { tryProposalWires: method } = govWires;
  return queryApp(rpc, { path: "/pyralog.gov.v1.Query/TryProposal", method, request });
}
