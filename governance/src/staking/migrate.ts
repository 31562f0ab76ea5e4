/**
 * From the first version, in which stake never moved: the validators get their places in the order
 * of power, and the engine's list becomes what the next changes are measured by.
 */
import { bondStatus } from "@pyralog/chain/codec";
import type { GenesisContext } from "@pyralog/chain/execution";
import { createAddress, timeFromWire } from "@pyralog/chain/types";
import { readParams, writeParams } from "./params.ts";
import {
  addressAt,
  byPowerKey,
  queueKey,
  validatorQueuePrefix,
  validatorsPrefix,
} from "./state-keys.ts";
import { writeLastPower } from "./validator-set.ts";
import { powerOf, validatorCodec } from "./validators.ts";

const present = Uint8Array.of(1);
/** Each height of history holds all validators. */
const historyKept = 100;

export function startPowers(context: GenesisContext): void {
  const { store } = context;
  for (const [key, value] of store.scan({ prefix: validatorsPrefix })) {
    const operator = createAddress(key.slice(validatorsPrefix.length + addressAt));
    const validator = validatorCodec.decode(value);
    const power = powerOf(context, validator);
    if (power > 0n && !validator.jailed) store.set(byPowerKey({ power, operator }), operator);
    if (validator.status === bondStatus.bonded) {
      // The last validators stay bonded when slashed to no power. Only an export has such ones,
      // and its `last_validator_powers` then replace this value.
      writeLastPower(store, { operator, power: power > 0n ? power : 1n });
    }
    if (validator.status !== bondStatus.unbonding) continue;
    const time = timeFromWire(validator.unbondingTime);
    store.set(queueKey(validatorQueuePrefix, { time, addresses: [operator] }), present);
  }
}

export function migrate(context: GenesisContext, from: number): void {
  if (from > 1) return;
  const params = readParams(context.store);
  const historicalEntries = Math.min(params.historicalEntries, historyKept);
  writeParams(context.store, { ...params, historicalEntries });
  startPowers(context);
}
