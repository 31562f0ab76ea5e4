import type { VNode } from "preact";
import { useMemo } from "preact/hooks";
import { described, height, recent, type BlockRow } from "../chain/head.ts";
import { bondedStake, fetchSigned, validators } from "../chain/validators.ts";
import { count, counted, tokens } from "../format.ts";
import { BlockTable } from "../parts/block-table.tsx";
import { ClusterMap } from "../parts/cluster-map.tsx";
import { Ago, Card, Stat, Title } from "../parts/layout.tsx";
import { Loading, useLoad } from "../parts/load.tsx";
import { Plot } from "../parts/plot.tsx";
import { TxList } from "../parts/tx-list.tsx";
import { href } from "../route.ts";
import { site } from "../site.ts";

const rowsShown = 6;

export function Overview(): VNode {
  const { rpc, node } = site.value;
  const clusters = node !== undefined && (
    <Card title="Clusters" aside={<span class="muted small">As seen from {node.name}</span>}>
      <ClusterMap />
    </Card>
  );
  return (
    <>
      <Title
        text="Overview"
        about={rpc === undefined ? "This node runs without a chain." : undefined}
      />
      {rpc === undefined ? (
        clusters
      ) : described.value === undefined ? (
        <Loading />
      ) : (
        <Chain clusters={clusters} />
      )}
    </>
  );
}

function Chain({ clusters }: { clusters: VNode | false }): VNode {
  const blocks = recent.value;
  const pace = useMemo(() => paceOf(blocks), [blocks]);
  const [latest] = blocks;
  return (
    <>
      <div class="stats">
        <Stat label="Height" note={latest && <Ago ms={latest.timeMs} />}>
          {count(height.value)}
        </Stat>
        <Stat label="Block interval" note="Blocks are final at once">
          {pace.seconds === 0 ? "–" : `${(pace.seconds / pace.times.length).toFixed(2)} s`}
        </Stat>
        <Stat label="Throughput" note={`Over ${counted(pace.times.length, "block")}`}>
          {pace.seconds === 0 ? "–" : `${(pace.txs / pace.seconds).toFixed(2)} tx/s`}
        </Stat>
        <Signing />
      </div>
      {clusters}
      <div class="pair">
        <Card title="Block interval" aside={<span class="muted small">seconds</span>}>
          <Plot label="Seconds between the latest blocks" unit="s" points={pace.intervals} />
        </Card>
        <Card title="Throughput" aside={<span class="muted small">transactions per second</span>}>
          <Plot
            label="Transactions per second in the latest blocks"
            unit="tx/s"
            points={pace.rates}
          />
        </Card>
      </div>
      <div class="pair uneven">
        <Card title="Latest blocks" aside={<a href={href("blocks")}>All blocks</a>}>
          <BlockTable rows={blocks.slice(0, rowsShown)} isBrief />
        </Card>
        <Card title="Latest transactions" aside={<a href={href("txs")}>All transactions</a>}>
          <TxList first={rowsShown} />
        </Card>
      </div>
    </>
  );
}

function Signing(): VNode {
  const { value: signed } = useLoad(() => fetchSigned(5), { version: height.value });
  const active = validators.value?.filter(({ status }) => status === "bonded");
  const online = active?.filter(
    ({ consensusAddress }) => signed?.some(({ signers }) => signers.has(consensusAddress)) === true,
  );
  return (
    <Stat label="Validators signing" note={`${tokens(bondedStake())} staked`}>
      {signed === undefined || active === undefined ? "–" : `${online?.length} of ${active.length}`}
    </Stat>
  );
}

interface Pace {
  readonly times: number[];
  readonly intervals: [number[], number[]];
  readonly rates: [number[], number[]];
  readonly seconds: number;
  readonly txs: number;
}

function paceOf(newestFirst: readonly BlockRow[]): Pace {
  // The first block has the time of genesis, which may be long before the second.
  const blocks = newestFirst.filter((block) => block.height > 1n).toReversed();
  const later = blocks.slice(1);
  const times = later.map(({ timeMs }) => timeMs / 1_000);
  const gaps = later.map(
    ({ timeMs }, at) => Math.max(timeMs - (blocks[at]?.timeMs ?? 0), 1) / 1_000,
  );
  return {
    times,
    intervals: [times, gaps],
    rates: [times, later.map(({ txCount }, at) => txCount / (gaps[at] ?? 1))],
    seconds: gaps.reduce((sum, gap) => sum + gap, 0),
    txs: later.reduce((sum, { txCount }) => sum + txCount, 0),
  };
}
