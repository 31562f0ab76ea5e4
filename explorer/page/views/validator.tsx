/** A validator's profile: what it says of itself, its terms, its delegators and its votes. */
import { fetchClusters, fetchDelegatorPage } from "@pyralog/sdk/client";
import { fetchStakes } from "@pyralog/sdk/staking";
import { fetchVotesOf, type Vote } from "@pyralog/sdk/governance";
import { fetchProposal } from "@pyralog/sdk/client";
import { plain } from "@pyralog/sdk/text";
import type { VNode } from "preact";
import { rpc, txHeight } from "../chain/head.ts";
import { bondedStake, uptimeBlocks, type Validator } from "../chain/validators.ts";
import { named, percent, share, tokens } from "../format.ts";
import { Card, Facts, Stat, Table, Title, type Column } from "../parts/layout.tsx";
import { AccountLink } from "../parts/links.tsx";
import { Await, useLoad } from "../parts/load.tsx";
import { outsideLink } from "../parts/outside-link.ts";
import { PagedTable } from "../parts/paged.tsx";
import { StatusBadge, Uptime, useSigned } from "../parts/uptime.tsx";
import { VoteBadge } from "../parts/vote-badge.tsx";
import { href } from "../route.ts";
import { ask } from "../wallet/state.ts";

const votesShown = 10;

const voteColumns: readonly Column<Vote & { readonly title: string }>[] = [
  {
    name: "Proposal",
    look: "wide",
    cell: ({ id, title }) => <a href={href("governance", id)}>{named(title, "Untitled")}</a>,
  },
  { name: "Vote", look: "number", cell: (vote) => <VoteBadge vote={vote} /> },
];

export function Profile({ validator }: { validator: Validator }): VNode {
  const { operator, name, stake, status, commission, commissionMax, commissionStep } = validator;
  const limits = `At most ${percent(commissionMax)}, and ${percent(commissionStep)} more a day`;
  const power = `${percent(share(stake, bondedStake()))} of the voting power`;
  return (
    <>
      <Title text={name} about="Validator">
        <span class="tags">
          <StatusBadge validator={validator} />
          <button class="primary" onClick={() => ask({ kind: "delegate", validator: operator })}>
            Delegate
          </button>
        </span>
      </Title>
      <div class="stats">
        <Stat label="Stake" note={status === "bonded" ? power : "No voting power"}>
          {tokens(stake)}
        </Stat>
        <Stat label="Yield" note="A year, at today's inflation, after commission">
          {percent(validator.yield)}
        </Stat>
        <Stat label="Commission" note={limits}>
          {percent(commission)}
        </Stat>
      </div>
      <About validator={validator} />
      <div class="pair">
        <Delegators validator={validator} />
        <Votes voter={validator.account} />
      </div>
    </>
  );
}

function About({ validator }: { validator: Validator }): VNode {
  const { operator, account, details, website, securityContact, identity } = validator;
  const signed = useSigned();
  const { value } = useLoad(
    async () => {
      const [clusters, { delegations }] = await Promise.all([
        fetchClusters(rpc()),
        fetchStakes(rpc(), account),
      ]);
      return {
        cluster: clusters.find((each) => each.operator === operator),
        own: delegations.find((each) => each.validator === operator)?.amount ?? 0n,
      };
    },
    { version: txHeight.value },
  );
  const { name = "", region = "" } = value?.cluster ?? {};
  return (
    <Card title="Profile" aside={<span class="muted small">Its own words are not verified</span>}>
      <p class="note">
        <bdi>{plain(details)}</bdi>
      </p>
      <Facts
        of={{
          Website: outsideLink(plain(website)),
          Contact: plain(securityContact),
          Identity: plain(identity),
          Cluster: plain([name, region].filter((text) => text !== "").join(", ")),
          "Own stake": value && tokens(value.own),
          [`Last ${uptimeBlocks} blocks`]: <Uptime validator={validator} signed={signed} />,
          Operator: <code>{operator}</code>,
          Account: (
            <a href={href("accounts", account)}>
              <code>{account}</code>
            </a>
          ),
        }}
      />
    </Card>
  );
}

function Delegators({ validator: { operator, stake } }: { validator: Validator }): VNode {
  return (
    <Card title="Delegators">
      <PagedTable
        fetchPage={(page) => fetchDelegatorPage(rpc(), { ...page, validator: operator })}
        keyOf={({ delegator }) => delegator}
        empty="Nobody delegates to this validator."
        columns={[
          { name: "Account", look: "wide", cell: (row) => <AccountLink address={row.delegator} /> },
          { name: "Stake", look: "number", cell: ({ amount }) => tokens(amount) },
          {
            name: "Share",
            look: "number extra",
            cell: ({ amount }) => percent(share(amount, stake)),
          },
        ]}
      />
    </Card>
  );
}

function Votes({ voter }: { voter: string }): VNode {
  const loaded = useLoad(
    async () => {
      const votes = (await fetchVotesOf(rpc(), voter)).slice(0, votesShown);
      // A cancelled proposal is deleted.
      const titles = votes.map(({ id }) => fetchProposal(rpc(), id).catch(() => undefined));
      const proposals = await Promise.all(titles);
      return votes.map((vote, at) => ({
        ...vote,
        title: proposals[at]?.title ?? `No. ${vote.id}`,
      }));
    },
    { version: txHeight.value },
  );
  return (
    <Card title="Latest votes">
      <Await of={loaded}>
        {(rows) => (
          <Table
            rows={rows}
            columns={voteColumns}
            keyOf={({ id }) => String(id)}
            empty="This validator has not voted."
          />
        )}
      </Await>
    </Card>
  );
}
