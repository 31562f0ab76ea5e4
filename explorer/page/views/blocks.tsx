import type { JsonNode } from "@pyralog/chain/types";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { blocksPerCall, call, fetchRows, height, recent } from "../chain/head.ts";
import { validatorName } from "../chain/validators.ts";
import { count, dateTime } from "../format.ts";
import { BlockTable } from "../parts/block-table.tsx";
import { Card, Empty, Facts, Pager, Title } from "../parts/layout.tsx";
import { Await, useLoad } from "../parts/load.tsx";
import { TxList } from "../parts/tx-list.tsx";
import { VerdictBadge, VerdictNote } from "../parts/verdict.tsx";
import { href } from "../route.ts";

export function View({ argument }: { argument: string }): VNode {
  if (argument === "") return <Blocks />;
  return /^[1-9]\d{0,17}$/.test(argument) ? (
    <Block at={BigInt(argument)} />
  ) : (
    <Title text="No such block" />
  );
}

function Blocks(): VNode {
  // Undefined follows the latest block.
  const [top, setTop] = useState<bigint | undefined>(undefined);
  const older = useLoad(async () => (top === undefined ? [] : fetchRows(top)), {
    key: String(top),
  });
  const shown = top === undefined ? { value: recent.value.slice(0, Number(blocksPerCall)) } : older;
  const from = top ?? height.value;
  const newer = from + blocksPerCall < height.value ? from + blocksPerCall : undefined;
  return (
    <>
      <Title text="Blocks" about="Each block is final as soon as it is committed." />
      <Card>
        <Await of={shown}>{(rows) => <BlockTable rows={rows} />}</Await>
        <Pager
          back={top !== undefined && (() => setTop(newer))}
          next={from > blocksPerCall && (() => setTop(from - blocksPerCall))}
        />
      </Card>
    </>
  );
}

function Block({ at }: { at: bigint }): VNode {
  const isThere = at <= height.value;
  return (
    <>
      <Title text={`Block ${count(at)}`}>
        <div class="row">
          {at > 1n && (
            <a class="button" href={href("blocks", at - 1n)}>
              Previous
            </a>
          )}
          <a class="button" href={href("blocks", at + 1n)}>
            Next
          </a>
        </div>
      </Title>
      {isThere ? (
        <Committed at={at} />
      ) : (
        <Card>
          <Empty>
            This block does not exist yet. The chain is at height {count(height.value)}.
          </Empty>
        </Card>
      )}
    </>
  );
}

function Committed({ at }: { at: bigint }): VNode {
  const loaded = useLoad(async () => {
    const range = { minHeight: String(at), maxHeight: String(at) };
    const [meta] = (await call("blockchain", range)).get("block_metas").list();
    if (meta?.get("header").get("height").int64() === at) return meta;
    throw new Error("This node no longer has this block.");
  });
  return (
    <Await of={loaded}>
      {(meta) => (
        <>
          <Header meta={meta} />
          <Card title="Transactions">
            <TxList query={`tx.height=${at}`} empty="This block has no transactions." />
          </Card>
        </>
      )}
    </Await>
  );
}

function Header({ meta }: { meta: JsonNode }): VNode {
  const [header, hash] = [meta.get("header"), meta.get("block_id").get("hash").text()];
  const { value: verdict } = useLoad(
    async () => (await import("../chain/verify.ts")).checkHeader({ header: header.value, hash }),
    { key: hash },
  );
  const proposer = header.get("proposer_address").text();
  return (
    <Card title="Header" aside={<VerdictBadge verdict={verdict} />}>
      <Facts
        of={{
          Hash: <code>{hash}</code>,
          Time: dateTime(Date.parse(header.get("time").text())),
          Proposer: validatorName(proposer) ?? <code>{proposer}</code>,
          "App hash": <code>{header.get("app_hash").text()}</code>,
          "Validators hash": <code>{header.get("validators_hash").text()}</code>,
        }}
      />
      <VerdictNote verdict={verdict} />
    </Card>
  );
}
