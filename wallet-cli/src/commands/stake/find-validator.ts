import type { StakingValidatorMessage } from "@pyralog/chain/codec";
import { fetchValidators } from "@pyralog/sdk/client";
import { plain } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";

const nameMax = 16;

export function shortName({ description }: StakingValidatorMessage): string {
  return plain(description.moniker).slice(0, nameMax);
}

export async function validatorNames({ rpc }: Context): Promise<ReadonlyMap<string, string>> {
  const validators = await fetchValidators(rpc);
  return new Map(validators.map((one) => [one.operatorAddress, shortName(one)]));
}
