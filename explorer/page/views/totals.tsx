/** Verifies a total's proof in the page. The module loads with the first file. */
import { bytesFromHex } from "@pyralog/chain/base";
import { commitmentPath, publishedWire, totalsLimits } from "@pyralog/circuits/totals-wires";
import { contextOf } from "@pyralog/sdk/context";
import { addressFromText } from "@pyralog/sdk/text";
import {
  publishedOf,
  verifyTotal,
  type PublishedTotal,
  type VerifiedTotal,
} from "@pyralog/sdk/totals";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { chain, rpc, slowHeight } from "../chain/head.ts";
import { Mismatch, provedValue, verdictOf, verified } from "../chain/verify.ts";
import { count } from "../format.ts";
import { Card, Facts, Table, Title, type Column } from "../parts/layout.tsx";
import { AccountLink, BlockLink } from "../parts/links.tsx";
import { Loading, Problem, useLoad, useTask } from "../parts/load.tsx";
import { VerdictBadge, VerdictNote } from "../parts/verdict.tsx";

const columns: readonly Column<PublishedTotal>[] = [
  { name: "Account", cell: ({ owner }) => <AccountLink address={owner} /> },
  { name: "Prefix", look: "wide", cell: ({ prefix }) => <code>{JSON.stringify(prefix)}</code> },
  { name: "Records", look: "number", cell: (each) => count(each.count) },
  { name: "Without the field", look: "number", cell: ({ missing }) => count(missing) },
  { name: "Amounts", cell: ({ signed }) => (signed ? "Either sign" : "None negative") },
  { name: "Revision", look: "number", cell: ({ revision }) => count(revision) },
  { name: "Block", look: "number", cell: ({ height }) => <BlockLink height={BigInt(height)} /> },
];

export function View(): VNode {
  const [total, setTotal] = useState<VerifiedTotal>();
  const task = useTask();
  const check = (file: File | undefined): void =>
    task.run(async () => {
      setTotal(undefined);
      if (file === undefined) return;
      // One byte too many is enough to be refused.
      const bytes = await file.slice(0, totalsLimits.fileBytesMax + 1).arrayBuffer();
      setTotal(await verifyTotal(contextOf(rpc()), { content: new Uint8Array(bytes) }));
    });
  return (
    <>
      <Title text="Totals" about="Check the count and sum of records that you cannot see." />
      <Card title="Verify a proof">
        <div class="form">
          <label>
            <span>
              A file from <code>pyralog proof total</code> or <code>pyralog proof merge</code>. It
              stays in your browser.
            </span>
            <input
              type="file"
              disabled={task.isBusy}
              onChange={({ currentTarget }) => check(currentTarget.files?.[0])}
            />
          </label>
        </div>
        {task.isBusy && <Loading />}
        <Problem text={task.error} />
      </Card>
      {total !== undefined && <Result total={total} />}
    </>
  );
}

function Result({ total }: { total: VerifiedTotal }): VNode {
  const { value: verdict } = useLoad(() => verdictOf(() => proveCommitments(total.commitments)), {
    version: slowHeight.value,
  });
  return (
    <>
      {verdict?.kind !== "failed" && (
        <Card title="The proof is valid">
          <Facts of={{ Records: count(total.count), Field: total.field, Sum: total.sum }} />
          <p class="muted small note">
            It shows what these accounts committed to, not that their records are true or complete.
          </p>
        </Card>
      )}
      <Card title="Commitments on the chain" aside={<VerdictBadge verdict={verdict} />}>
        <div class="stacked">
          <Table rows={total.commitments} columns={columns} keyOf={(it) => it.owner} empty="None" />
        </div>
        <VerdictNote verdict={verdict} />
      </Card>
    </>
  );
}

async function proveCommitments(commitments: readonly PublishedTotal[]): Promise<string> {
  const { header } = await verified("latest");
  for (const stated of commitments) {
    if (stated.height >= header.height) throw new Error("The next block will prove a commitment.");
    const owner = addressFromText(stated.owner, chain().prefix);
    const key = commitmentPath(owner, bytesFromHex(stated.root));
    const value = await provedValue({ module: "totals", key }, header);
    const proved =
      value.length === 0 ? [] : Object.values(publishedOf(publishedWire.decode(value)));
    if (!Object.values(stated).every((field, at) => field === proved[at])) {
      throw new Mismatch("The node states another commitment than its proof shows.");
    }
  }
  return "Each commitment";
}
