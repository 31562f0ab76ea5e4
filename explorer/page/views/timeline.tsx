/** A cross-cluster transaction as the steps of its two-phase commit. */
import { acrossWires } from "@pyralog/chain/modules";
import { fetchAcross, searchTxs, type FoundTx } from "@pyralog/sdk/client";
import type { ComponentChildren, VNode } from "preact";
import { useRef } from "preact/hooks";
import { height, rpc } from "../chain/head.ts";
import { count, counted, exactAmount } from "../format.ts";
import { Card, type Tone } from "../parts/layout.tsx";
import { AccountLink, BlockLink, TxLink, Words } from "../parts/links.tsx";
import { Await, useLoad } from "../parts/load.tsx";

type Across = acrossWires.TransactionMessage;
const { answerState, outcome } = acrossWires;

export function Timeline({ id }: { id: bigint }): VNode {
  const decidedAt = useRef<bigint | undefined>(undefined);
  const loaded = useLoad(
    async () => {
      const across = await fetchAcross(rpc(), id);
      const votes = await Promise.all(across.clusters.map(({ operator }) => voteTx(id, operator)));
      if (across.outcome !== outcome.waiting) decidedAt.current ??= height.value;
      return { across, votes };
    },
    { version: decidedAt.current ?? height.value },
  );
  return (
    <Card title={`Cross-cluster transaction ${id}`}>
      <Await of={loaded}>
        {({ across, votes }) => (
          <ol class="timeline">
            <Step tone="info" title="Prepare" at={across.submittedHeight}>
              Sent to {counted(across.clusters.length, "cluster")}. Each decrypts its part, locks
              its keys and votes by block {count(across.deadline)}.
            </Step>
            {across.clusters.map((cluster, at) => (
              <Vote key={cluster.operator} cluster={cluster} tx={votes[at]} across={across} />
            ))}
            <Outcome across={across} />
          </ol>
        )}
      </Await>
    </Card>
  );
}

async function voteTx(id: bigint, operator: string): Promise<FoundTx | undefined> {
  if (!/^\w+$/.test(operator)) return undefined;
  const query = `across_answer.id='${id}' AND across_answer.cluster='${operator}'`;
  return (await searchTxs(rpc(), { query, page: 1, size: 1 })).txs[0];
}

function Vote(props: {
  cluster: acrossWires.Participant;
  tx: FoundTx | undefined;
  across: Across;
}): VNode {
  const { cluster, tx, across } = props;
  const name = <AccountLink address={cluster.operator} />;
  if (cluster.answer === answerState.none) {
    return (
      <Step tone="plain" title="No vote">
        {name}{" "}
        {across.outcome === outcome.waiting
          ? "has not voted yet"
          : "did not vote before the decision"}
        .
      </Step>
    );
  }
  const isYes = cluster.answer === answerState.yes;
  return (
    <Step tone={isYes ? "good" : "bad"} title="Vote" at={tx?.height}>
      {name} votes to {isYes ? "commit" : `abort (${cluster.reason})`}{" "}
      {tx && <TxLink hash={tx.hash} />}
    </Step>
  );
}

function Outcome({ across }: { across: Across }): VNode {
  if (across.outcome === outcome.waiting) {
    return (
      <Step tone="plain" title="Outcome">
        Waiting for votes.
      </Step>
    );
  }
  const isCommitted = across.outcome === outcome.committed;
  const paid = across.payments.map(
    ({ to, amount }) => ` ${amount.map(exactAmount).join(", ")} went to ${to}.`,
  );
  return (
    <Step
      tone={isCommitted ? "good" : "bad"}
      title={isCommitted ? "Committed" : "Aborted"}
      at={across.decidedHeight}
    >
      {isCommitted ? (
        <Words text={`Every cluster applies its writes.${paid.join("")}`} />
      ) : (
        "No cluster applies its writes, and any payments are refunded."
      )}
    </Step>
  );
}

function Step(props: {
  tone: Tone;
  title: string;
  at?: bigint | undefined;
  children: ComponentChildren;
}): VNode {
  return (
    <li class={props.tone}>
      <strong>{props.title}</strong>
      {props.at !== undefined && (
        <span class="muted">
          {" "}
          in block <BlockLink height={props.at} />
        </span>
      )}
      <p>{props.children}</p>
    </li>
  );
}
