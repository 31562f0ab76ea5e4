/** The methods of `pyralog.*` services, taken from the code that serves them. */
import type { Message } from "@pyralog/chain/codec";
import { createNetwork } from "@pyralog/node/validator/app";
import { dataPortMethods } from "@pyralog/node/api/etcd";
import { LoneCluster } from "../test/kit/lone-cluster.ts";

export type Table = Pick<Message<unknown>, "name" | "fields">;

export interface ServedMethod {
  /** As `/pyralog.cluster.v1.Ids/Allocate`. */
  readonly path: string;
  readonly wires: { readonly request: Table; readonly response: Table };
  readonly transport: "transaction" | "query" | "unary" | "stream";
}

export function servedMethods(): readonly ServedMethod[] {
  return [...chainMethods(), ...clusterMethods()].filter(({ path }) =>
    path.startsWith("/pyralog."),
  );
}

function chainMethods(): readonly ServedMethod[] {
  const network = createNetwork();
  return network.compose(network.versionsNewest).modules.flatMap(({ messages, queries }) => [
    // The Cosmos SDK's convention: `MsgSubmit` is the request of `Msg/Submit`.
    ...messages.map(({ typeUrl, wires }): ServedMethod => {
      return { path: typeUrl.replace(".Msg", ".Msg/"), wires, transport: "transaction" };
    }),
    ...queries.map(({ path, wires }): ServedMethod => ({ path, wires, transport: "query" })),
  ]);
}

function clusterMethods(): readonly ServedMethod[] {
  const backend = new LoneCluster();
  const methods = dataPortMethods(backend);
  backend.stop();
  return Object.entries(methods).map(([path, { kind, wires }]) => ({
    path,
    wires,
    transport: kind,
  }));
}
