/** Sending, staking and voting from the public account. */
import { fetchStakes, fetchStakingTerms } from "@pyralog/sdk/staking";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { rpc, txHeight } from "../chain/head.ts";
import { validators } from "../chain/validators.ts";
import { duration, percent, short } from "../format.ts";
import { AccountLink } from "../parts/links.tsx";
import { useLoad } from "../parts/load.tsx";
import { Amount, amountIn, exactTokens, Recipient, Select, Text, type Fields } from "./fields.tsx";
import { Operation } from "./operation.tsx";
import { sessionOf, type Plan } from "./run.ts";
import { voteNames, type Intent, type Wallet } from "./state.ts";

export interface Asked {
  readonly of: Wallet;
  readonly wanted: Intent;
}

export function Send({ of }: Asked): VNode {
  const max = async (field: Fields): Promise<bigint> => {
    if (field("to") === "") throw new Error("Enter the recipient first: the fee depends on it.");
    const { client, sending } = await sessionOf(of);
    return client.maxPayment({ ...sending, to: field("to"), memo: field("memo") });
  };
  return (
    <Operation of={of} plan={sendPlan}>
      <Recipient />
      <Amount max={max} />
      {of.name !== "MetaMask" && <Text name="memo" label="Public memo (optional)" isOptional />}
    </Operation>
  );
}

function sendPlan(field: Fields): Plan {
  const [to, amount, memo] = [field("to"), amountIn(field("amount")), field("memo")];
  return {
    words: `Send ${exactTokens(amount)} to ${to}`,
    facts: { Recipient: <code>{to}</code>, "Public memo": memo },
    send: ({ client, sending }) => client.pay({ ...sending, to, amount, memo }),
  };
}

export function Delegate({ of, wanted }: Asked): VNode {
  const max = async (field: Fields): Promise<bigint> => {
    const validator = field("validator");
    if (validator === "") throw new Error("Choose the validator first.");
    const { client, sending } = await sessionOf(of);
    return (await client.staking()).maxDelegation({ ...sending, validator });
  };
  return (
    <Operation of={of} plan={delegatePlan}>
      <ValidatorField label="Validator" initial={wanted.validator} />
      <Amount max={max} hint="Max leaves enough for later fees, to vote and to undelegate." />
      <p class="muted small">
        Getting the stake back takes {useUnbondingTime()}, and part of it is lost if the validator
        is slashed.
      </p>
    </Operation>
  );
}

function delegatePlan(field: Fields): Plan {
  const [validator, amount] = [field("validator"), amountIn(field("amount"))];
  return {
    words: `Delegate ${exactTokens(amount)} to ${validator}`,
    facts: { Validator: <code>{validator}</code> },
    send: async ({ client, sending }) =>
      (await client.staking()).delegate({ ...sending, validator, amount }),
  };
}

export function Undelegate({ of, wanted: { validator = "" } }: Asked): VNode {
  const time = useUnbondingTime();
  const plan = (field: Fields): Plan => {
    const amount = amountIn(field("amount"));
    return {
      words: `Undelegate ${exactTokens(amount)} from ${validator}`,
      facts: { Validator: <code>{validator}</code> },
      async send({ client, sending }) {
        const { hash } = await (
          await client.staking()
        ).undelegate({ ...sending, validator, amount });
        return { hash, note: `The coins return after ${time}.` };
      },
    };
  };
  return (
    <Operation of={of} plan={plan}>
      <StakedAmount of={of} validator={validator} />
      <p class="muted small">
        The coins return after {time}. Until then they earn nothing, and can still be slashed.
      </p>
    </Operation>
  );
}

export function Redelegate({ of, wanted: { validator = "" } }: Asked): VNode {
  const plan = (field: Fields): Plan => {
    const [to, amount] = [field("validator"), amountIn(field("amount"))];
    return {
      words: `Redelegate ${exactTokens(amount)} from ${validator} to ${to}`,
      facts: { "New validator": <code>{to}</code> },
      send: async ({ client, sending }) =>
        (await client.staking()).redelegate({ ...sending, validator, to, amount }),
    };
  };
  return (
    <Operation of={of} plan={plan}>
      <ValidatorField label="New validator" except={validator} />
      <StakedAmount of={of} validator={validator} />
      <p class="muted small">
        The stake moves at once, and cannot move again for {useUnbondingTime()}.
      </p>
    </Operation>
  );
}

export function Claim({ of, wanted: { validator = "" } }: Asked): VNode {
  const plan: Plan = {
    words: `Claim the rewards from ${validator}`,
    facts: { Validator: <code>{validator}</code> },
    send: async ({ client, sending }) =>
      (await client.staking()).withdrawRewards({ ...sending, validator }),
  };
  return <Operation of={of} plan={() => plan} />;
}

export function Vote({ of, wanted: { id = 0n, option: number = 0 } }: Asked): VNode {
  const option = voteNames.get(number) ?? "abstain";
  const plan: Plan = {
    words: `Vote ${option} on proposal ${id}`,
    send: async ({ client, sending }) =>
      (await client.governance()).vote({ ...sending, id, option }),
  };
  return <Operation of={of} plan={() => plan} />;
}

/** Names are not unique, so each comes with its address. */
function ValidatorField(props: {
  label: string;
  initial?: string | undefined;
  except?: string;
}): VNode {
  const [chosen, choose] = useState(props.initial ?? "");
  const options = (validators.value ?? [])
    .filter(({ operator }) => operator !== props.except)
    .map(({ operator, name, commission, status }) => {
      const terms = status === "bonded" ? `${percent(commission)} commission` : "earns nothing";
      return [operator, `${name} · ${terms} · ${short(operator)}`] as const;
    });
  return <Select name="validator" label={props.label} {...{ options, chosen, choose }} />;
}

function StakedAmount({ of, validator }: { of: Wallet; validator: string }): VNode {
  const staked = async (): Promise<bigint> => {
    const { delegations } = await fetchStakes(rpc(), of.address);
    return delegations.find((each) => each.validator === validator)?.amount ?? 0n;
  };
  const { value } = useLoad(staked, { version: txHeight.value });
  const hint = (
    <>
      You have {value === undefined ? "…" : exactTokens(value)} with{" "}
      <AccountLink address={validator} />. Your balance pays the fee.
    </>
  );
  return <Amount max={staked} hint={hint} />;
}

function useUnbondingTime(): string {
  const { value } = useLoad(() => fetchStakingTerms(rpc()));
  return value === undefined ? "the unbonding time" : duration(value.unbondingSeconds);
}
