/** A new proposal, and a deposit for one. */
import { changeWords, type ChangeWords } from "@pyralog/sdk/changes";
import { fetchRules, openGovernance } from "@pyralog/sdk/governance";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { chain, rpc } from "../chain/head.ts";
import { duration, exactAmount } from "../format.ts";
import { Words } from "../parts/links.tsx";
import { Await, useLoad } from "../parts/load.tsx";
import { renderMarkdown } from "../parts/markdown.ts";
import { href } from "../route.ts";
import { Amount, amountIn, exactTokens, Select, Text, type Fields } from "./fields.tsx";
import { Operation } from "./operation.tsx";
import { proposalKinds } from "./proposal-kinds.tsx";
import type { Asked } from "./public-forms.tsx";
import { explained, sessionOf, type Plan } from "./run.ts";

const risk = "A veto burns the deposit.";

export function Propose({ of }: Asked): VNode {
  const [chosen, choose] = useState("text");
  const Details = proposalKinds.get(chosen)?.Details;
  const options = [...proposalKinds].map(([value, { label }]) => [value, label] as const);
  return (
    <Await of={useLoad(() => explained(fetchRules(rpc())))}>
      {({ deposit, votingSeconds }) => (
        <Operation of={of} plan={proposalPlan}>
          <Text name="title" label="Title" />
          <label>
            Summary, in Markdown
            <textarea name="summary" rows={4} required />
          </label>
          <Select name="kind" label="If it passes" {...{ options, chosen, choose }} />
          {Details && <Details />}
          <Amount
            label="Deposit"
            initial={deposit}
            hint={`${exactTokens(deposit)} starts a vote of ${duration(votingSeconds)}. If you give less, others can add to it. ${risk}`}
          />
        </Operation>
      )}
    </Await>
  );
}

async function proposalPlan(field: Fields): Promise<Plan> {
  const [title, summary, deposit] = [field("title"), field("summary"), amountIn(field("amount"))];
  const messages = (await proposalKinds.get(field("kind"))?.messages(field)) ?? [];
  const changes = messages.length === 0 ? [] : await changesOf(messages);
  return {
    words: `Submit a proposal with a deposit of ${exactTokens(deposit)}`,
    facts: {
      Title: <bdi>{title}</bdi>,
      Summary: <div class="markdown">{renderMarkdown(summary)}</div>,
      "If it passes":
        changes.length === 0
          ? "The chain changes nothing."
          : changes.map(({ what, before, after }) => (
              <p key={what}>
                <Words text={what} />: {before} → <strong>{after}</strong>
              </p>
            )),
    },
    async send({ client, sending }) {
      const request = { ...sending, title, summary, messages, deposit };
      const { hash, id } = await (await client.governance()).propose(request);
      return { hash, note: <a href={href("governance", id)}>Open proposal {String(id)}</a> };
    },
  };
}

async function changesOf(messages: readonly object[]): Promise<readonly ChangeWords[]> {
  const { failedReason, changes } = await openGovernance(rpc()).simulate(messages);
  if (failedReason !== "") throw new Error(`The chain would refuse this change: ${failedReason}`);
  const lines = changeWords(changes, { amount: exactAmount, prefix: chain().prefix });
  if (lines.length === 0) throw new Error("This would change nothing.");
  return lines;
}

export function Deposit({ of, wanted: { id = 0n } }: Asked): VNode {
  const missing = async (): Promise<bigint> => {
    const governance = openGovernance(rpc());
    const [proposal, rules] = await Promise.all([governance.proposal(id), governance.rules()]);
    const needed = proposal.expedited ? rules.expeditedDeposit : rules.deposit;
    return needed > proposal.deposit ? needed - proposal.deposit : 0n;
  };
  const max = async (): Promise<bigint> => {
    const { client, sending } = await sessionOf(of);
    const governance = await client.governance();
    const [most, needed] = [await governance.maxDeposit({ ...sending, id }), await missing()];
    return needed > 0n && needed < most ? needed : most;
  };
  const plan = (field: Fields): Plan => {
    const amount = amountIn(field("amount"));
    return {
      words: `Add ${exactTokens(amount)} to the deposit of proposal ${id}`,
      send: async ({ client, sending }) =>
        (await client.governance()).deposit({ ...sending, id, amount }),
    };
  };
  const { value } = useLoad(missing);
  const lack = value === undefined ? "…" : exactTokens(value);
  return (
    <Operation of={of} plan={plan}>
      <Amount max={max} hint={`Proposal ${id} needs ${lack} more to start its vote. ${risk}`} />
    </Operation>
  );
}
