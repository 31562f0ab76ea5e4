/** The changes that the proposal form offers, each with its fields and the messages they make. */
import { addressOf } from "@pyralog/sdk/actions";
import { fetchClusters } from "@pyralog/sdk/client";
import { contextOf } from "@pyralog/sdk/context";
import { openGovernance, type ParameterModule } from "@pyralog/sdk/governance";
import { withoutPoint, withPoint } from "@pyralog/sdk/words";
import type { FunctionComponent, VNode } from "preact";
import { useState } from "preact/hooks";
import { denom, height, rpc } from "../chain/head.ts";
import { count, named, short } from "../format.ts";
import { Await, useLoad } from "../parts/load.tsx";
import { amountIn, digitsOf, Recipient, Select, Text, unit, type Fields } from "./fields.tsx";
import { explained } from "./run.ts";

interface Kind {
  readonly label: string;
  readonly Details?: FunctionComponent;
  readonly messages: (field: Fields) => readonly object[] | Promise<readonly object[]>;
}

/** Converts between a parameter's JSON value and what a person types. */
interface Measure {
  readonly label: () => string;
  readonly show: (json: unknown) => string;
  readonly read: (text: string) => unknown;
}

const secondsPer = new Map(Object.entries({ days: 86_400, h: 3_600, min: 60, s: 1 }));

const time: Measure = {
  label: () => "New value, such as 90 s, 30 min, 12 h or 7 days",
  show(json) {
    const seconds = Number.parseFloat(String(json));
    const [name, size] = [...secondsPer].find(([, each]) => seconds % each === 0) ?? ["s", 1];
    return `${seconds / size} ${name}`;
  },
  read(text) {
    const [, digits, name = ""] = /^(\d{1,9}) *(\w+)$/.exec(text.replace(/day$/, "days")) ?? [];
    const size = secondsPer.get(name);
    if (size === undefined) throw new Error("Write a whole number and s, min, h or days.");
    return `${Number(digits) * size}s`;
  },
};

const percentage: Measure = {
  label: () => "New value in %",
  show: (json) => withPoint(`${BigInt(withoutPoint(String(json), "")) * 100n}`),
  read(text) {
    const [, digits] = /^(\d{1,3}(?:\.\d{1,16})?) *%?$/.exec(text) ?? [];
    if (digits === undefined) throw new Error("Write a percentage, such as 5 or 33.4.");
    return withPoint(`${BigInt(withoutPoint(digits, "")) / 100n}`);
  },
};

const whole: Measure = { label: () => "New value", show: String, read: wholeIn };

const coins: Measure = {
  label: () => `New value in ${unit()}`,
  show: (json) => digitsOf(BigInt(Array.isArray(json) ? (json[0]?.amount ?? 0) : 0)),
  read: (text) => [{ denom: denom(), amount: String(amountIn(text)) }],
};

const parameters = new Map<string, readonly [string, ParameterModule, Measure]>([
  ["voting_period", ["Voting period", "gov", time]],
  ["min_deposit", ["Deposit that starts a vote", "gov", coins]],
  ["quorum", ["Quorum", "gov", percentage]],
  ["threshold", ["Share of yes votes to pass", "gov", percentage]],
  ["veto_threshold", ["Share of vetoes to reject", "gov", percentage]],
  ["max_validators", ["Number of validators", "staking", whole]],
  ["unbonding_time", ["Unbonding time", "staking", time]],
  ["min_commission_rate", ["Lowest commission", "staking", percentage]],
  ["inflation_min", ["Lowest inflation", "mint", percentage]],
  ["inflation_max", ["Highest inflation", "mint", percentage]],
  ["community_tax", ["Community pool's share of rewards", "distribution", percentage]],
  ["downtime_jail_duration", ["Jail time for downtime", "slashing", time]],
]);

export const proposalKinds: ReadonlyMap<string, Kind> = new Map<string, Kind>([
  ["text", { label: "Change nothing: it is a text", messages: () => [] }],
  ["parameter", { label: "Change a parameter", Details: Parameter, messages: parameterMessages }],
  ["spend", { label: "Pay from the community pool", Details: Spend, messages: spendMessages }],
  ["cluster", { label: "Admit or remove a cluster", Details: Cluster, messages: clusterMessages }],
  ["upgrade", { label: "Plan a software upgrade", Details: Upgrade, messages: upgradeMessages }],
]);

function Parameter(): VNode {
  const [chosen, choose] = useState("voting_period");
  const [, module, measure] = parameterOf(chosen);
  const loaded = useLoad(() => explained(openGovernance(rpc()).parameters(module)), {
    key: module,
  });
  const options = [...parameters].map(([name, [label]]) => [name, label] as const);
  return (
    <>
      <Select name="parameter" label="Parameter" {...{ options, chosen, choose }} />
      <Await of={loaded}>
        {({ params }) => (
          <Text
            key={chosen}
            name="value"
            label={measure.label()}
            initial={measure.show(params[chosen])}
          />
        )}
      </Await>
    </>
  );
}

/** The message replaces all of a module's parameters, so the others are given as they are now. */
async function parameterMessages(field: Fields): Promise<readonly object[]> {
  const name = field("parameter");
  const [, module, measure] = parameterOf(name);
  const message = await openGovernance(rpc()).parameters(module);
  return [{ ...message, params: { ...message.params, [name]: measure.read(field("value")) } }];
}

function parameterOf(name: string): readonly [string, ParameterModule, Measure] {
  const found = parameters.get(name);
  if (found === undefined) throw new Error("Choose a parameter.");
  return found;
}

function Spend(): VNode {
  return (
    <>
      <Recipient />
      <Text name="paid" label={`Payment in ${unit()}`} />
    </>
  );
}

async function spendMessages(field: Fields): Promise<readonly object[]> {
  const recipient = await addressOf(contextOf(rpc()), field("to"));
  const amount = coins.read(field("paid"));
  return [{ "@type": "/cosmos.distribution.v1beta1.MsgCommunityPoolSpend", recipient, amount }];
}

function Cluster(): VNode {
  const [operator, setOperator] = useState("");
  const [status, setStatus] = useState("");
  const statuses = Object.entries({ ADMITTED: "Admit", SUSPENDED: "Suspend", EXPELLED: "Expel" });
  return (
    <Await of={useLoad(() => explained(fetchClusters(rpc())))}>
      {(clusters) => (
        <>
          <Select
            name="operator"
            label="Cluster"
            options={clusters.map((each) => [
              each.operator,
              `${named(each.name, "Unnamed")} · ${short(each.operator)}`,
            ])}
            chosen={operator}
            choose={setOperator}
          />
          <Select
            name="status"
            label="Decision"
            options={statuses}
            chosen={status}
            choose={setStatus}
          />
        </>
      )}
    </Await>
  );
}

function clusterMessages(field: Fields): readonly object[] {
  const [operator, status] = [field("operator"), `CLUSTER_STATUS_${field("status")}`];
  return [{ "@type": "/pyralog.membership.v1.MsgSetStatus", operator, status }];
}

function Upgrade(): VNode {
  return (
    <>
      <Text name="upgrade" label="Upgrade's name" isCode />
      <Text name="height" label="Height" />
      <p class="notice warn">
        At that height, every node whose release lacks an upgrade of this name stops. The chain is
        at {count(height.value)}; choose a height after the end of the vote.
      </p>
    </>
  );
}

function upgradeMessages(field: Fields): readonly object[] {
  const plan = { name: field("upgrade"), height: wholeIn(field("height")) };
  return [{ "@type": "/cosmos.upgrade.v1beta1.MsgSoftwareUpgrade", plan }];
}

function wholeIn(text: string): string {
  if (/^\d{1,18}$/.test(text)) return text;
  throw new Error("Write a whole number without commas.");
}
