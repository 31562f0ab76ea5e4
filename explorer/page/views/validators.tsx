import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { height } from "../chain/head.ts";
import {
  bondedStake,
  fetchSigned,
  uptimeBlocks,
  validators,
  type Signed,
  type Validator,
} from "../chain/validators.ts";
import { percent, share, tokens } from "../format.ts";
import { Badge, Bar, Card, Pager, Table, Title, type Column } from "../parts/layout.tsx";
import { AccountLink } from "../parts/links.tsx";
import { Loading, useLoad } from "../parts/load.tsx";
import { Stakes } from "../parts/stakes.tsx";
import { ask, wallet } from "../wallet/state.ts";

const pageSize = 25;

export function View(): VNode {
  const [page, setPage] = useState(0);
  const { value: signed = [] } = useLoad(() => fetchSigned(uptimeBlocks), {
    version: height.value,
  });
  const all = validators.value;
  const end = (page + 1) * pageSize;
  return (
    <>
      <Title
        text="Validators"
        about={`${tokens(bondedStake())} is staked. Delegate to earn rewards and to vote.`}
      />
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
    status === "active" ? share(stake, bonded) : 0;
  return [
    {
      name: "Validator",
      look: "wide",
      cell: ({ operator, status }) => (
        <span>
          <AccountLink address={operator} />{" "}
          {status !== "active" && (
            <Badge tone={status === "jailed" ? "bad" : "plain"}>{status}</Badge>
          )}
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

function Uptime({ validator, signed }: { validator: Validator; signed: readonly Signed[] }): VNode {
  const has = ({ signers }: Signed): boolean => signers.has(validator.consensus);
  const present = signed.filter(has).length;
  if (signed.length === 0 || (present === 0 && validator.status !== "active"))
    return <span class="muted">–</span>;
  return (
    <span class="gauge">
      <span class="uptime" role="img" aria-label={`Signed ${present} of ${signed.length} blocks`}>
        {signed.map((block) => (
          <i
            key={String(block.height)}
            class={has(block) ? "" : "missed"}
            title={`Block ${block.height}`}
          />
        ))}
      </span>
      {percent(present / signed.length)}
    </span>
  );
}
