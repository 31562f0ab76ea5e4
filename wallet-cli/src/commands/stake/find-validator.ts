/** Finds a validator by name, operator address in either form, or local key name. */
import type { StakingValidatorMessage } from "@pyralog/chain/codec";
import { fetchValidators, type Chain } from "@pyralog/sdk/client";
import { plain } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { findOperator } from "@pyralog/sdk/tx";

const nameMax = 16;

export function shortName({ description }: StakingValidatorMessage): string {
  return plain(description.moniker).slice(0, nameMax);
}

export async function validatorNames({ rpc }: Context): Promise<ReadonlyMap<string, string>> {
  const validators = await fetchValidators(rpc);
  return new Map(validators.map((one) => [one.operatorAddress, shortName(one)]));
}

/** @throws CommandError `USAGE` listing the known validators. */
export async function findValidator(
  context: Context,
  asked: { readonly text: string; readonly chain: Chain },
): Promise<StakingValidatorMessage> {
  const { text, chain } = asked;
  const validators = await fetchValidators(context.rpc);
  const entries = validators.map((validator) => ({
    name: validator.description.moniker,
    operator: validator.operatorAddress,
    validator,
  }));
  return findOperator(context, { noun: "validator", text, entries, chain }).validator;
}
