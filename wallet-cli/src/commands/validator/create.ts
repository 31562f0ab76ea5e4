import { keyWire } from "@pyralog/chain/codec";
import { slashingWires } from "@pyralog/governance/slashing";
import { stakingWires } from "@pyralog/governance/staking";
import { amountFromText } from "@pyralog/sdk/text";
import { withoutPoint } from "@pyralog/sdk/words";
import type { Context } from "../context.ts";
import { operatorAddress } from "@pyralog/sdk/tx";
import { act, actorOf } from "../tx/act.ts";
import { publicKeyFrom } from "./public-key.ts";

export interface NewValidator {
  readonly amount: string;
  /** What `pyralogd show-validator` prints, or a file that holds it. */
  readonly publicKey: string;
  readonly name: string;
  readonly commission: string;
  readonly commissionMax: string;
  readonly commissionStep: string;
  readonly website: string;
  readonly details: string;
}

export async function createValidator(context: Context, asked: NewValidator): Promise<void> {
  const actor = await actorOf(context);
  const { chain } = actor;
  const coin = amountFromText(asked.amount, chain.denominations);
  const name = asked.name === "" ? actor.name : asked.name;
  const operator = operatorAddress(actor.bytes, chain);
  const publicKey = publicKeyFrom(asked.publicKey);
  const { createValidatorWire } = stakingWires;
  const value = createValidatorWire.encode({
    description: {
      moniker: name,
      identity: "",
      website: asked.website,
      securityContact: "",
      details: asked.details,
    },
    commission: {
      rate: withoutPoint(asked.commission, "--commission-rate"),
      maxRate: withoutPoint(asked.commissionMax, "--commission-max-rate"),
      maxChangeRate: withoutPoint(asked.commissionStep, "--commission-max-change-rate"),
    },
    minSelfDelegation: "1",
    delegatorAddress: "",
    validatorAddress: operator,
    pubkey: {
      typeUrl: "/cosmos.crypto.ed25519.PubKey",
      value: keyWire.encode({ key: publicKey }),
    },
    value: { denom: coin.denom, amount: coin.amount.toString() },
  });
  const message = { typeUrl: `/${createValidatorWire.name}`, value };
  const changes = [{ kind: "create", operator, name, tokens: coin.amount, publicKey }] as const;
  await act(context, { actor, messages: [message], spent: [coin], changes });
}

const unchanged = "[do-not-modify]";

export async function editValidator(
  context: Context,
  asked: {
    readonly name: string | undefined;
    readonly website: string | undefined;
    readonly details: string | undefined;
    readonly commission: string | undefined;
  },
): Promise<void> {
  const actor = await actorOf(context);
  const { editValidatorWire } = stakingWires;
  const { commission } = asked;
  const value = editValidatorWire.encode({
    description: {
      moniker: asked.name ?? unchanged,
      identity: unchanged,
      website: asked.website ?? unchanged,
      securityContact: unchanged,
      details: asked.details ?? unchanged,
    },
    validatorAddress: operatorAddress(actor.bytes, actor.chain),
    commissionRate: commission === undefined ? "" : withoutPoint(commission, "--commission-rate"),
    minSelfDelegation: "",
  });
  await act(context, { actor, messages: [{ typeUrl: `/${editValidatorWire.name}`, value }] });
}

export async function unjail(context: Context): Promise<void> {
  const actor = await actorOf(context);
  const { unjailWire } = slashingWires;
  const operator = operatorAddress(actor.bytes, actor.chain);
  const value = unjailWire.encode({ validatorAddr: operator });
  const messages = [{ typeUrl: `/${unjailWire.name}`, value }];
  await act(context, { actor, messages, changes: [{ kind: "unjail", operator }] });
}
