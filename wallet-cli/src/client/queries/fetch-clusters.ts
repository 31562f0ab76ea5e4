/** The registry of clusters. */
import { membershipWires } from "@pyralog/governance/membership";
import { allPages } from "../all-pages.ts";
import { queryApp } from "../query-app.ts";
import type { Rpc } from "../rpc.ts";

const path = (method: string): string => `/pyralog.membership.v1.Query/${method}`;
const { queryWires } = membershipWires;

export function fetchClusters(rpc: Rpc): Promise<readonly membershipWires.Cluster[]> {
  return allPages(async (page) => {
    const { clusters: items, pagination } = await queryApp(rpc, {
      path: path("Clusters"),
      method: queryWires.Clusters,
      request: { status: 0, pagination: page },
    });
    return { items, pagination };
  });
}

/** Whether stake suffices, or a vote is needed too. */
export async function fetchAdmission(rpc: Rpc): Promise<"open" | "admitted"> {
  const method = queryWires.Params;
  const { params } = await queryApp(rpc, { path: path("Params"), method, request: {} });
  return params.admission === membershipWires.admission.open ? "open" : "admitted";
}

/** What a new cluster must solve; 0 where the network demands no work. */
export async function fetchIdentityWorkBits(rpc: Rpc): Promise<number> {
  const method = queryWires.Params;
  const { params } = await queryApp(rpc, { path: path("Params"), method, request: {} });
  return params.identityWorkBits;
}
