/** One proposal: its text, its tally against the rules, what it would change, and the vote. */
import { govWires } from "@pyralog/governance/gov";
import { fetchDelegations, fetchProposal, fetchTally, fetchVotingRules } from "@pyralog/sdk/client";
import { fetchVote } from "@pyralog/sdk/governance";
import { plain } from "@pyralog/sdk/text";
import type { VNode } from "preact";
import { useMemo } from "preact/hooks";
import { rpc, slowHeight, txHeight } from "../chain/head.ts";
import { bondedStake } from "../chain/validators.ts";
import { amounts, named, percent, share, tokens } from "../format.ts";
import { Badge, Bar, Card, Facts, Title, When, type Tone } from "../parts/layout.tsx";
import { AccountLink } from "../parts/links.tsx";
import { Await, useLoad } from "../parts/load.tsx";
import { renderMarkdown } from "../parts/markdown.ts";
import { outsideLink } from "../parts/outside-link.ts";
import { href } from "../route.ts";
import { ask, voteNames, wallet } from "../wallet/state.ts";
import { Changes } from "./proposal-changes.tsx";
import { Voters } from "./proposal-votes.tsx";

interface Standing {
  readonly proposal: govWires.Proposal;
  readonly tally: govWires.TallyMessage;
  readonly rules: govWires.Params;
}

const { deposit, voting, passed, rejected, failed } = govWires.proposalStatus;
const statuses = new Map<number, readonly [string, Tone]>([
  [deposit, ["Needs deposit", "warn"]],
  [voting, ["Voting", "info"]],
  [passed, ["Passed", "good"]],
  [rejected, ["Rejected", "bad"]],
  [failed, ["Failed", "bad"]],
]);

export function Status({ proposal }: { proposal: govWires.Proposal }): VNode {
  const [name, tone] = statuses.get(proposal.status) ?? ["Unknown", "plain"];
  return <Badge tone={tone}>{name}</Badge>;
}

export function endMsOf({ votingEndTime, depositEndTime }: govWires.Proposal): number {
  return Number((votingEndTime ?? depositEndTime).seconds) * 1_000;
}

export function Proposal({ id }: { id: bigint }): VNode {
  const loaded = useLoad(
    async (): Promise<Standing> => {
      const [proposal, tally, rules] = await Promise.all([
        fetchProposal(rpc(), id),
        fetchTally(rpc(), id),
        fetchVotingRules(rpc()),
      ]);
      return { proposal, tally, rules };
    },
    { version: `${slowHeight.value} ${txHeight.value}` },
  );
  const proposal = loaded.value?.proposal;
  return (
    <>
      <Title text={named(proposal?.title ?? "", "Proposal")} about={`Proposal ${id}`}>
        {proposal && <Status proposal={proposal} />}
      </Title>
      <Await of={loaded}>
        {(standing) => (
          <div class="pair aside">
            <div class="column">
              <Summary {...standing} />
              <Changes
                id={id}
                messages={standing.proposal.messages}
                isOpen={standing.proposal.status <= voting}
              />
            </div>
            <div class="column">
              <Tally {...standing} />
              {standing.proposal.status !== deposit && (
                <Voters id={id} isOpen={standing.proposal.status === voting} />
              )}
            </div>
          </div>
        )}
      </Await>
    </>
  );
}

function Summary({ proposal, rules }: Standing): VNode {
  const needed = amounts(proposal.expedited ? rules.expeditedMinDeposit : rules.minDeposit);
  const paid = amounts(proposal.totalDeposit);
  const text = useMemo(() => renderMarkdown(proposal.summary), [proposal.summary]);
  return (
    <Card title="Summary">
      <div class="markdown">{text}</div>
      <Facts
        of={{
          Proposer: <AccountLink address={proposal.proposer} />,
          Deposit:
            proposal.status === deposit ? `${paid} of the ${needed} that start the vote` : paid,
          End: <When ms={endMsOf(proposal)} />,
          Expedited: proposal.expedited ? "Yes" : undefined,
          Metadata: outsideLink(plain(proposal.metadata)),
          Failure: proposal.failedReason,
        }}
      />
      {proposal.status === deposit && (
        <p class="note">
          <button class="primary" onClick={() => ask({ kind: "deposit", id: proposal.id })}>
            Add to the deposit
          </button>
        </p>
      )}
    </Card>
  );
}

function Tally({ proposal, tally, rules }: Standing): VNode {
  const [yes, no] = [BigInt(tally.yesCount), BigInt(tally.noCount)];
  const [abstain, veto] = [BigInt(tally.abstainCount), BigInt(tally.noWithVetoCount)];
  const total = yes + no + abstain + veto;
  const [turnout, quorum] = [share(total, bondedStake()), Number(rules.quorum)];
  const support = share(yes, total - abstain);
  const threshold = Number(proposal.expedited ? rules.expeditedThreshold : rules.threshold);
  const [vetoed, vetoMax] = [share(veto, total), Number(rules.vetoThreshold)];
  return (
    <Card title="Tally">
      <Rule
        name="Turnout"
        value={turnout}
        mark={quorum}
        rule="quorum"
        tone={turnout >= quorum ? "good" : "warn"}
      />
      <Rule
        name="Yes"
        value={support}
        mark={threshold}
        rule="threshold"
        tone={support > threshold ? "good" : "warn"}
      />
      <Rule name="Veto" value={vetoed} mark={vetoMax} rule="rejected above" tone="bad" />
      <Facts
        of={{ Yes: tokens(yes), No: tokens(no), Abstain: tokens(abstain), Veto: tokens(veto) }}
      />
      {proposal.status === voting && <Vote id={proposal.id} />}
      {proposal.status > voting && (
        <p class="muted small note">Turnout and limits are by today's stake and rules.</p>
      )}
    </Card>
  );
}

function Rule(props: {
  name: string;
  value: number;
  mark: number;
  rule: string;
  tone: Tone;
}): VNode {
  return (
    <div class="rule">
      <span>
        {props.name} <strong>{percent(props.value)}</strong>
      </span>
      <span class="muted small">
        {props.rule} {percent(props.mark)}
      </span>
      <Bar value={props.value} mark={props.mark} tone={props.tone} />
    </div>
  );
}

function Vote({ id }: { id: bigint }): VNode {
  const voter = wallet.value?.address ?? "";
  const { value: own } = useLoad(
    async () => {
      if (voter === "") return undefined;
      const cast = await fetchVote(rpc(), { id, voter });
      return {
        voted: cast && Object.keys(cast.weights).join(", "),
        hasStake: (await fetchDelegations(rpc(), voter)).length > 0,
      };
    },
    { key: voter, version: txHeight.value },
  );
  return (
    <div class="note">
      <div class="votes" role="group" aria-label="Vote">
        {[...voteNames].map(([option, name]) => (
          <button
            key={name}
            class={option === 1 ? "primary" : ""}
            onClick={() => ask({ kind: "vote", id, option })}
          >
            Vote {name}
          </button>
        ))}
      </div>
      {own?.voted !== undefined && (
        <p class="small">You voted {own.voted}. You can change your vote until the end.</p>
      )}
      {own?.hasStake === false && (
        <p class="muted small">
          A vote counts by its stake, and you have none.{" "}
          <a href={href("validators")}>Delegate first</a>
        </p>
      )}
    </div>
  );
}
