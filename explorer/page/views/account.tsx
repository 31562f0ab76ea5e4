import { fetchBalances, fetchUnbondings } from "@pyralog/sdk/client";
import { bech32FromAddress, hexFromAddress } from "@pyralog/sdk/text";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { parseAddress } from "../chain/address.ts";
import { chain, denom, height, rpc, slowHeight } from "../chain/head.ts";
import { searchTxs } from "../chain/search-txs.ts";
import { validatorName } from "../chain/validators.ts";
import { exactAmount, tokens } from "../format.ts";
import { Ago, Card, Facts, Title } from "../parts/layout.tsx";
import { AccountLink } from "../parts/links.tsx";
import { Await, Problem, useLoad } from "../parts/load.tsx";
import { Stakes } from "../parts/stakes.tsx";
import { TxList } from "../parts/tx-list.tsx";
import { VerdictBadge, VerdictNote } from "../parts/verdict.tsx";
import { messageOf } from "../site.ts";

export function View({ argument }: { argument: string }): VNode {
  try {
    return <Account bytes={parseAddress(argument)} />;
  } catch (error) {
    return (
      <>
        <Title text="Account" />
        <Problem text={messageOf(error).replace(/; write .*$/, ".")} />
      </>
    );
  }
}

function Account({ bytes }: { bytes: Uint8Array }): VNode {
  const address = bech32FromAddress(bytes, chain().prefix);
  const operator = bech32FromAddress(bytes, `${chain().prefix}valoper`);
  const name = validatorName(operator);
  const [chosen, setSent] = useState<boolean | undefined>(undefined);
  const signed = useLoad(() => searchTxs(`message.sender='${address}'`, { page: 1, size: 1 }));
  const isSent = chosen ?? signed.value?.total !== 0;
  const tabs = (
    <div class="tabs">
      <button aria-pressed={isSent} onClick={() => setSent(true)}>
        Signed
      </button>
      <button aria-pressed={!isSent} onClick={() => setSent(false)}>
        Received
      </button>
    </div>
  );
  const query = `${isSent ? "message.sender" : "transfer.recipient"}='${address}'`;
  return (
    <>
      <Title
        text="Account"
        about={name === undefined ? undefined : `Operates the validator ${name}`}
      />
      <div class="pair uneven">
        <Balance address={address} bytes={bytes} />
        <Card title="Address">
          <Facts
            of={{
              Cosmos: <code>{address}</code>,
              Ethereum: <code>{hexFromAddress(bytes)}</code>,
              Operator: name === undefined ? undefined : <code>{operator}</code>,
            }}
          />
        </Card>
      </div>
      <Card title="Stake">
        <Stakes address={address} />
        <Unbondings address={address} />
      </Card>
      <Card title="Transactions" aside={tabs}>
        <TxList
          key={query}
          query={query}
          empty={`This account has ${isSent ? "signed" : "received"} nothing.`}
        />
      </Card>
    </>
  );
}

/** A verification result is shown only beside the amounts that it covers. */
function Balance({ address, bytes }: { address: string; bytes: Uint8Array }): VNode {
  const version = height.value;
  const checked = useLoad(async () => (await import("../chain/verify.ts")).checkBalances(bytes), {
    version,
  });
  const proved = checked.value?.coins;
  const stated = useLoad(() => fetchBalances(rpc(), address), {
    version: proved === undefined && version,
  });
  const verdict = checked.value?.verdict;
  return (
    <Card title="Balance" aside={<VerdictBadge verdict={verdict} />}>
      <Await of={proved === undefined ? stated : { value: proved }}>
        {(coins) =>
          (coins.length === 0 ? [{ denom: denom(), amount: 0n }] : coins).map((coin) => (
            <p key={coin.denom} class={verdict?.kind === "failed" ? "balance wrong" : "balance"}>
              {exactAmount(coin)}
            </p>
          ))
        }
      </Await>
      <VerdictNote verdict={verdict} />
    </Card>
  );
}

function Unbondings({ address }: { address: string }): VNode {
  const { value = [] } = useLoad(() => fetchUnbondings(rpc(), address), {
    version: slowHeight.value,
  });
  return (
    <>
      {value.map(({ validator, amount, until, creationHeight }) => (
        <p key={`${validator} ${creationHeight}`} class="muted note">
          {tokens(amount)} is unbonding from <AccountLink address={validator} />, and is free{" "}
          <Ago ms={Number(until) * 1_000} />.
        </p>
      ))}
    </>
  );
}
