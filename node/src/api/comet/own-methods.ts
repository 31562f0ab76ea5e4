/** The methods beyond CometBFT's. Under CometBFT itself they are called through an ABCI query. */
import type { JsonNode } from "@pyralog/chain/types";
import { JsonText } from "#api/http";
import type { ChainAccess } from "#validator/engine";
import { confirmationMethods } from "./confirmation-methods.ts";
import { finalityMethods } from "./finality-methods.ts";
import { rollupMethods, type AskSequencer } from "./rollup-methods.ts";
import type { Routes, Take } from "./route.ts";
import { storageMethods, type ReadDealPart } from "./storage-methods.ts";

export interface OwnServices {
  readonly backend: ChainAccess;
  /** Without it, the rollup's methods are not served. */
  readonly sequencer?: AskSequencer | undefined;
  readonly storage?: ReadDealPart;
}

export function ownMethods({ backend, sequencer, storage }: OwnServices): Routes {
  return new Map(
    Object.entries({
      ...finalityMethods(backend),
      ...confirmationMethods(backend),
      ...(sequencer === undefined ? {} : rollupMethods(sequencer)),
      ...(storage === undefined ? {} : storageMethods(storage)),
    }).map(([name, route]) => [name, { ...route, isOwn: true }]),
  );
}

/** The result as JSON text; undefined for another method. @throws RpcError */
export async function callOwnMethod(
  services: OwnServices,
  { name, params }: { readonly name: string; readonly params: JsonNode },
): Promise<string | undefined> {
  const take: Take = (...[key, argument]) => {
    const given = params.get(key);
    return given.absent ? argument.empty : argument.fromJson(JSON.stringify(given.value));
  };
  const call = ownMethods(services).get(name)?.bind(take);
  if (call === undefined) return undefined;
  const answer = await call.run({ remote: "", id: "", client: undefined });
  return answer instanceof JsonText ? answer.text : JSON.stringify(answer);
}
