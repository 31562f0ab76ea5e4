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

/** Whether joining needs only stake (`open`) or also a vote (`admitted`). */
export async function fetchAdmission(rpc: Rpc): Promise<"open" | "admitted"> {
  const method = queryWires.Params;
  const { params } = await queryApp(rpc, { path: path("Params"), method, request: {} });
  return params.admission === membershipWires.admission.open ? "open" : "admitted";
}

/** The proof-of-work difficulty for a new cluster; 0 if the network requires none. */
export async function fetchIdentityWorkBits(rpc: Rpc): Promise<number> {
  const method = queryWires.Params;
  const { params } = await queryApp(rpc, { path: path("Params"), method, request: {} });
  return params.identityWorkBits;
}
