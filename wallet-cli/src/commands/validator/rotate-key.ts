/**
 * Rotates a validator's consensus key in two transactions. The first reserves the key without
 * showing it, so that nobody who sees the second can take the key before it.
 */
import { equalBytes } from "@pyralog/chain/base";
import { keyWire, type Any } from "@pyralog/chain/codec";
import { bech32FromBytes, ed25519Address } from "@pyralog/chain/crypto";
import { hexToJson } from "@pyralog/chain/types";
import { keyCommitment, rotationWires } from "@pyralog/governance/staking";
import { ClientError, fetchVotingPowers, queryApp } from "@pyralog/sdk/client";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { operatorAddress } from "@pyralog/sdk/tx";
import { consensusAddressOf, findValidator } from "@pyralog/sdk/staking";
import { act, actorOf } from "../tx/act.ts";
import { publicKeyFrom } from "./public-key.ts";

const { queryWires, reserveKeyWire, rotateKeyWire } = rotationWires;

export async function rotateKey(context: Context, pubkey: string): Promise<void> {
  const publicKey = publicKeyFrom(pubkey);
  const actor = await actorOf(context);
  const { chain } = actor;
  const validatorAddress = operatorAddress(actor.bytes, chain);
  const validator = await findValidator(context, validatorAddress);
  const bytes = ed25519Address(publicKey);
  if (equalBytes(keyWire.decode(validator.consensusPubkey?.value ?? bytes).key, publicKey)) {
    throw usage(
      "the validator has this key already; `pyralogd validator rotate-key` makes a new one",
    );
  }
  const consensusAddress = bech32FromBytes({ prefix: `${chain.prefix}valcons`, bytes });
  const risk = await riskOf(context, consensusAddressOf(validator));
  if ((await reservedBy(context, validatorAddress)) !== consensusAddress) {
    const commitment = keyCommitment({ operator: actor.bytes, publicKey });
    const value = reserveKeyWire.encode({ validatorAddress, consensusAddress, commitment });
    const messages = [{ typeUrl: `/${reserveKeyWire.name}`, value }];
    const doing = [`step 1 of 2: reserves the consensus key ${hexToJson(bytes)}`];
    if ((await act(context, { actor, messages, doing, isAnsweredLater: true })) === undefined) {
      context.output.say("The key is not rotated yet: repeat this once step 1 is in a block.");
      return;
    }
  }
  const doing = [`step 2 of 2: replaces the consensus key with ${hexToJson(bytes)}`, ...risk];
  await act(context, { actor, messages: [rotationOf(validatorAddress, publicKey)], doing });
}

function rotationOf(validatorAddress: string, key: Uint8Array): Any {
  const newPubkey = { typeUrl: "/cosmos.crypto.ed25519.PubKey", value: keyWire.encode({ key }) };
  const value = rotateKeyWire.encode({ validatorAddress, newPubkey });
  return { typeUrl: `/${rotateKeyWire.name}`, value };
}

async function reservedBy({ rpc }: Context, validatorAddr: string): Promise<string> {
  try {
    const { reservedAddress } = await queryApp(rpc, {
      path: "/pyralog.staking.v1.Query/KeyRotations",
      method: queryWires.KeyRotations,
      request: { validatorAddr, pagination: undefined },
    });
    return reservedAddress;
  } catch (error) {
    if (!(error instanceof ClientError && error.message.includes("unknown query"))) throw error;
    throw usage("this chain cannot rotate keys before its upgrade `recovery`");
  }
}

async function riskOf({ rpc }: Context, current: string): Promise<readonly string[]> {
  const powers = await fetchVotingPowers(rpc);
  const total = [...powers.values()].reduce((sum, power) => sum + power, 0n);
  const isNeeded = 3n * (powers.get(current) ?? 0n) >= total;
  const otherwise = isNeeded ? "the chain halts" : "the validator misses blocks";
  return [`warning: unless the node holds that key, ${otherwise}, from two blocks later`];
}
