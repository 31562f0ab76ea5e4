/** Registered circuits, and the requests for proofs under them. */
import type { Message } from "@pyralog/chain/codec";
import * as wires from "@pyralog/circuits/compute-wires";
import { allPages, ClientError, queryApp, type Rpc } from "#client";

const { queryWires } = wires;
/** The SDK's code for a path that no module serves. */
const unknownRequest = 6;

/** The query path is derived from the request's type name. */
export async function ask<Request, Response>(
  rpc: Rpc,
  query: {
    readonly method: { readonly request: Message<Request>; readonly response: Message<Response> };
    readonly request: Request;
  },
): Promise<Response> {
  const path = query.method.request.name.replace(/^(.+\.Query)(\w+)Request$/, "/$1/$2");
  try {
    return await queryApp(rpc, { path, ...query });
  } catch (error) {
    if (!(error instanceof ClientError) || error.facts["appCode"] !== unknownRequest) throw error;
    const message = "this chain has no registered circuits until its upgrade `proofs`";
    throw new ClientError({ code: "QUERY_REFUSED", message, cause: error });
  }
}

export async function fetchCircuit(rpc: Rpc, id: bigint): Promise<wires.RegisteredCircuit> {
  return (await ask(rpc, { method: queryWires.Circuit, request: { id } })).circuit;
}

export function fetchCircuits(rpc: Rpc): Promise<readonly wires.RegisteredCircuit[]> {
  return allPages(async (pagination) => {
    const page = await ask(rpc, { method: queryWires.Circuits, request: { pagination } });
    return { items: page.circuits, pagination: page.pagination };
  });
}

export function fetchRequest(
  rpc: Rpc,
  id: bigint,
): Promise<{ readonly request: wires.Request; readonly parts: readonly wires.Part[] }> {
  return ask(rpc, { method: queryWires.Request, request: { id } });
}

export function fetchRequests(
  rpc: Rpc,
  { open }: { readonly open: boolean },
): Promise<readonly wires.Request[]> {
  return allPages(async (pagination) => {
    const page = await ask(rpc, { method: queryWires.Requests, request: { open, pagination } });
    return { items: page.requests, pagination: page.pagination };
  });
}

export async function fetchRegisterFee(rpc: Rpc): Promise<bigint> {
  return BigInt((await ask(rpc, { method: queryWires.Params, request: {} })).params.registerFee);
}
