/** One page at a time of the lists that grow without bound. */
import { stakingQueryWires, type PageRequest, type PageResponse } from "@pyralog/chain/codec";
import { storageWires } from "@pyralog/chain/modules";
import { queryWires as computeWires, type Request } from "@pyralog/circuits/compute-wires";
import { queryPath, queryWires as evmWires } from "@pyralog/contracts/wires";
import { govWires } from "@pyralog/governance/gov";
import { queryApp } from "../query-app.ts";
import type { Rpc } from "../rpc.ts";

export interface ListPage<Item> {
  readonly items: readonly Item[];
  readonly pagination: PageResponse | undefined;
}

export async function fetchProposalPage(
  rpc: Rpc,
  page: PageRequest,
): Promise<ListPage<govWires.Proposal>> {
  const { proposals: items, pagination } = await queryApp(rpc, {
    path: "/cosmos.gov.v1.Query/Proposals",
    method: govWires.queryWires.Proposals,
    request: { proposalStatus: 0, voter: "", depositor: "", pagination: page },
  });
  return { items, pagination };
}

export async function fetchDelegatorPage(
  rpc: Rpc,
  { validator, ...page }: PageRequest & { readonly validator: string },
): Promise<ListPage<{ readonly delegator: string; readonly amount: bigint }>> {
  const { delegationResponses, pagination } = await queryApp(rpc, {
    path: "/cosmos.staking.v1beta1.Query/ValidatorDelegations",
    method: stakingQueryWires.ValidatorDelegations,
    request: { validatorAddr: validator, pagination: page },
  });
  const items = delegationResponses.map(({ delegation, balance }) => ({
    delegator: delegation.delegatorAddress,
    amount: BigInt(balance.amount),
  }));
  return { items, pagination };
}

export async function fetchContractPage(
  rpc: Rpc,
  page: PageRequest,
): Promise<ListPage<{ readonly address: Uint8Array; readonly codeSize: number }>> {
  const { contracts: items, pagination } = await queryApp(rpc, {
    path: queryPath("Contracts"),
    method: evmWires.Contracts,
    request: { pagination: page },
  });
  return { items, pagination };
}

export async function fetchDealPage(
  rpc: Rpc,
  page: PageRequest,
): Promise<ListPage<storageWires.Deal>> {
  const { deals: items, pagination } = await queryApp(rpc, {
    path: "/pyralog.storage.v1.Query/Deals",
    method: storageWires.queryWires.Deals,
    request: { party: "", pagination: page },
  });
  return { items, pagination };
}

export async function fetchBountyPage(
  rpc: Rpc,
  { open, ...page }: PageRequest & { readonly open: boolean },
): Promise<ListPage<Request>> {
  const { requests: items, pagination } = await queryApp(rpc, {
    path: "/pyralog.compute.v1.Query/Requests",
    method: computeWires.Requests,
    request: { open, pagination: page },
  });
  return { items, pagination };
}
