import { bech32FromAddress } from "@pyralog/sdk/text";
import { fetchStakingTerms } from "@pyralog/sdk/staking";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { chain, rpc, txHeight } from "../chain/head.ts";
import {
  bondedStake,
  findValidator,
  uptimeBlocks,
  validators,
  type Signed,
  type Validator,
} from "../chain/validators.ts";
import { duration, percent, share, tokens } from "../format.ts";
import { Bar, Card, Empty, Pager, Stat, Table, Title, type Column } from "../parts/layout.tsx";
import { AccountLink } from "../parts/links.tsx";
import { Loading, useLoad } from "../parts/load.tsx";
import { Stakes } from "../parts/stakes.tsx";
import { ByAddress } from "../parts/by-address.tsx";
import { StatusBadge, Uptime, useSigned } from "../parts/uptime.tsx";
import { ask, wallet } from "../wallet/state.ts";
import { Profile } from "./validator.tsx";

const pageSize = 25;

export function View({ argument }: { argument: string }): VNode {
  if (argument === "") return <List />;
  return (
    <ByAddress title="Validator" text={argument}>
      {(bytes) => <One operator={bech32FromAddress(bytes, `${chain().prefix}valoper`)} />}
    </ByAddress>
  );
}

function One({ operator }: { operator: string }): VNode {
  const validator = findValidator(operator);
  if (validator !== undefined) return <Profile validator={validator} />;
  if (validators.value === undefined) return <Loading />;
  return (
    <>
      <Title text="Validator" about={<code>{operator}</code>} />
      <Card>
        <Empty>This account operates no validator.</Empty>
      </Card>
    </>
  );
}

function Terms(): VNode {
  const { value: terms } = useLoad(() => fetchStakingTerms(rpc()), { version: txHeight.value });
  const active = validators.value?.filter(({ status }) => status === "bonded").length;
  return (
    <div class="stats">
      <Stat
        label="Staked"
        note={terms && `With ${active} of at most ${terms.validatorsMax} validators`}
      >
        {tokens(bondedStake())}
      </Stat>
      <Stat label="Yield" note="A year, at today's inflation, before commission">
        {terms === undefined ? "–" : percent(terms.yield)}
      </Stat>
      <Stat label="Unbonding time" note="Until undelegated stake is free">
        {terms === undefined ? "–" : duration(terms.unbondingSeconds)}
      </Stat>
    </div>
  );
}

function List(): VNode {
  const [page, setPage] = useState(0);
  const signed = useSigned();
  const all = validators.value;
  const end = (page + 1) * pageSize;
  return (
    <>
      <Title text="Validators" about="Delegate to earn rewards and to vote." />
      <Terms />
      {wallet.value !== undefined && (
        <Card title="Your stake">
          <Stakes address={wallet.value.address} />
        </Card>
      )}
      <Card>
        {all === undefined ? (
          <Loading />
        ) : (
          <div class="stacked">
            <Table
              rows={all.slice(page * pageSize, end)}
              columns={columnsFor(signed, bondedStake())}
              keyOf={({ operator }) => operator}
              empty="No validators."
            />
            <Pager
              back={page > 0 && (() => setPage(page - 1))}
              next={end < all.length && (() => setPage(page + 1))}
            />
          </div>
        )}
      </Card>
    </>
  );
}

function columnsFor(signed: readonly Signed[], bonded: bigint): readonly Column<Validator>[] {
  const power = ({ stake, status }: Validator): number =>
    status === "bonded" ? share(stake, bonded) : 0;
  return [
    {
      name: "Validator",
      look: "wide",
      cell: (validator) => (
        <span>
          <AccountLink address={validator.operator} />{" "}
          {validator.status !== "bonded" && <StatusBadge validator={validator} />}
        </span>
      ),
    },
    { name: "Stake", look: "number", cell: ({ stake }) => tokens(stake) },
    {
      name: "Power",
      cell: (validator) => (
        <span class="gauge">
          <Bar value={power(validator)} />
          {percent(power(validator))}
        </span>
      ),
    },
    { name: "Commission", look: "number", cell: ({ commission }) => percent(commission) },
    { name: "Yield", look: "number", cell: (validator) => percent(validator.yield) },
    {
      name: `Last ${uptimeBlocks} blocks`,
      cell: (validator) => <Uptime validator={validator} signed={signed} />,
    },
    {
      name: "Action",
      look: "number",
      cell: ({ operator, name }) => (
        <button
          aria-label={`Delegate to ${name}`}
          onClick={() => ask({ kind: "delegate", validator: operator })}
        >
          Delegate
        </button>
      ),
    },
  ];
}
