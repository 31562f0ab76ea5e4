import { fetchBalances, fetchContract, fetchUnbondings } from "@pyralog/sdk/client";
import { bech32FromAddress, hexFromAddress } from "@pyralog/sdk/text";
import type { VNode } from "preact";
import { chain, denom, height, rpc, slowHeight } from "../chain/head.ts";
import { validatorName } from "../chain/validators.ts";
import { exactAmount, tokens } from "../format.ts";
import { ByAddress } from "../parts/by-address.tsx";
import { History } from "../parts/history.tsx";
import { Holdings } from "../parts/holdings.tsx";
import { Ago, Card, Facts, Title } from "../parts/layout.tsx";
import { AccountLink } from "../parts/links.tsx";
import { Await, useLoad } from "../parts/load.tsx";
import { Stakes } from "../parts/stakes.tsx";
import { VerdictBadge, VerdictNote } from "../parts/verdict.tsx";
import { href } from "../route.ts";

export function View({ argument }: { argument: string }): VNode {
  return (
    <ByAddress title="Account" text={argument}>
      {(bytes) => <Account bytes={bytes} />}
    </ByAddress>
  );
}

function Account({ bytes }: { bytes: Uint8Array }): VNode {
  const address = bech32FromAddress(bytes, chain().prefix);
  const operator = bech32FromAddress(bytes, `${chain().prefix}valoper`);
  const name = validatorName(operator);
  const { value: contract } = useLoad(() => fetchContract(rpc(), bytes));
  const operates = (
    <>
      Operates the validator <AccountLink address={operator} />
    </>
  );
  return (
    <>
      <Title text="Account" about={name === undefined ? undefined : operates} />
      {contract !== undefined && contract.code.length > 0 && (
        <p class="notice info">
          This account is a contract.{" "}
          <a href={href("contracts", hexFromAddress(bytes))}>See its calls and events</a>
        </p>
      )}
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
      <Holdings address={address} />
      <Card title="Stake">
        <Stakes address={address} />
        <Unbondings address={address} />
      </Card>
      <History address={address} />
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
              <Exact text={exactAmount(coin)} />
            </p>
          ))
        }
      </Await>
      <VerdictNote verdict={verdict} />
    </Card>
  );
}

/** Every digit, with those after the fourth decimal in small type. */
function Exact({ text }: { text: string }): VNode {
  const [, start = text, digits, unit] = /^([\d,]+\.\d{4})(\d+)(.*)$/.exec(text) ?? [];
  return (
    <>
      {start}
      <span class="digits">{digits}</span>
      {unit}
    </>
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
