/**
 * Only the parameters are in genesis. Certificates belong to the chain that made them, and running
 * validators register their keys again by themselves.
 */
import type { Work } from "@pyralog/chain/base";
import type { GenesisContext, GenesisNode, QueryContext } from "@pyralog/chain/execution";
import type { JsonObject } from "@pyralog/chain/types";
import { paramsDefault, paramsFault, readParams, writeParams } from "./params.ts";

export function initGenesis({ store }: GenesisContext, genesis: GenesisNode): readonly never[] {
  for (const name of genesis.names()) {
    if (name !== "params") genesis.at(name).refuse("remove it: this section holds only params");
  }
  const node = genesis.at("params");
  const params = {
    interval: node.at("interval").whole(paramsDefault.interval),
    retained: Number(node.at("retained").whole(BigInt(paramsDefault.retained))),
  };
  const fault = paramsFault(params);
  if (fault !== undefined) node.at(fault[0]).refuse(`write ${fault[1]}`);
  writeParams(store, params);
  return [];
}

// oxlint-disable-next-line require-yield -- one value
export function* exportGenesis({ store }: QueryContext): Work<JsonObject> {
  const { interval, retained } = readParams(store);
  return { params: { interval: interval.toString(), retained } };
}
