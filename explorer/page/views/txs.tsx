import { explainRefusal } from "@pyralog/sdk/actions";
import { fetchBlocks, findTx, type FoundTx } from "@pyralog/sdk/client";
import type { VNode } from "preact";
import { describeFully, type Described } from "../chain/describe.ts";
import { chain, rpc, txHeight } from "../chain/head.ts";
import { count } from "../format.ts";
import { Badge, Card, Empty, Facts, Title, When } from "../parts/layout.tsx";
import { AccountLink, BlockLink } from "../parts/links.tsx";
import { Await, useLoad } from "../parts/load.tsx";
import { Messages } from "../parts/messages.tsx";
import { TxList } from "../parts/tx-list.tsx";
import { Timeline } from "./timeline.tsx";

type Shown = FoundTx & Described & { readonly time: string | undefined };

const timelinesMax = 5;

export function View({ argument }: { argument: string }): VNode {
  if (argument !== "") return <Transaction hash={argument} />;
  return (
    <>
      <Title text="Transactions" about="The newest first." />
      <Card>
        <TxList />
      </Card>
    </>
  );
}

function Transaction({ hash }: { hash: string }): VNode {
  const loaded = useLoad(
    async () => {
      const found = /^[\da-f]{64}$/i.test(hash) ? await findTx(rpc(), hash) : undefined;
      if (found === undefined) return null;
      const [described, [block]] = await Promise.all([
        describeFully(found),
        fetchBlocks(rpc(), { from: found.height, to: found.height }),
      ]);
      return { ...found, ...described, time: block?.time };
    },
    { version: txHeight.value },
  );
  const missing = (
    <Card>
      <Empty>No block holds this transaction. If it was just sent, it will appear here.</Empty>
    </Card>
  );
  return (
    <>
      <Title text="Transaction" about={<code>{hash}</code>} />
      <Await of={loaded}>{(found) => (found === null ? missing : <Found found={found} />)}</Await>
    </>
  );
}

function Found({ found }: { found: Shown }): VNode {
  const { messages, ethereumHash } = found;
  const values = (type: string, name: string): readonly string[] =>
    found.events
      .filter((event) => event.type === type)
      .flatMap(({ attributes }) => attributes.filter(({ key }) => key === name))
      .map(({ value }) => value);
  const [sender] = [...values("message", "sender"), ...values("tx", "fee_payer")];
  const ids = new Set([...values("across_submit", "id"), ...values("across_answer", "id")]);
  const isFailed = found.code !== 0;
  const status = (
    <Badge tone={isFailed ? "bad" : "good"}>{isFailed ? "Failed" : "Succeeded"}</Badge>
  );
  return (
    <>
      <Card title="What it does" aside={status}>
        <Messages messages={messages} />
      </Card>
      {[...ids].slice(0, timelinesMax).map((id) => (
        <Timeline key={id} id={BigInt(id)} />
      ))}
      {ethereumHash !== undefined && <Contracts found={found} />}
      <Details found={found} sender={sender} />
    </>
  );
}

function Contracts({ found: { call, data } }: { found: Shown }): VNode {
  const loaded = useLoad(() => import("./tx-contract.tsx"));
  return (
    <Await of={loaded}>{({ ContractWork }) => <ContractWork call={call} result={data} />}</Await>
  );
}

function Details({ found, sender }: { found: Shown; sender: string | undefined }): VNode {
  const { memo, fee, feeGranter, ethereumHash, time } = found;
  const gas = `${count(found.gasUsed)} of ${count(found.gasWanted)}`;
  return (
    <Card title="Details">
      <Facts
        of={{
          Error: found.code === 0 ? undefined : explainRefusal(found.log, chain().denominations),
          From: sender === undefined ? undefined : <AccountLink address={sender} />,
          Time: time === undefined ? undefined : <When ms={Date.parse(time)} />,
          Block: <BlockLink height={found.height} />,
          Memo: memo === "" ? undefined : <bdi class="text">{memo}</bdi>,
          Fee: fee,
          "Fee paid by":
            feeGranter === undefined ? undefined : <AccountLink address={feeGranter} />,
          Gas: ethereumHash === undefined ? gas : undefined,
          "Ethereum hash": ethereumHash === undefined ? undefined : <code>{ethereumHash}</code>,
        }}
      />
      <details class="note">
        <summary>Events ({found.events.length})</summary>
        <pre>{found.events.map(eventText).join("\n")}</pre>
      </details>
    </Card>
  );
}

function eventText({ type, attributes }: FoundTx["events"][number]): string {
  return [type, ...attributes.map(({ key, value }) => `  ${key}: ${JSON.stringify(value)}`)].join(
    "\n",
  );
}
