/** Clusters with their members, and the replication links between them. */
import { signal } from "@preact/signals";
import type { MapCluster, MapLink, MapMember, NetworkMap } from "@pyralog/explorer/api";
import type { VNode } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { count, duration } from "../format.ts";
import { fetchJson, isConnected } from "../site.ts";
import { Badge, Empty, Pager, Table, type Column, type Tone } from "./layout.tsx";
import { Loading } from "./load.tsx";

type Link = MapLink & { readonly from: MapCluster };

const map = signal<NetworkMap | undefined>(undefined);
const clustersPerPage = 24;
const linksMax = 100;

export async function followMap(): Promise<void> {
  map.value = await fetchJson<NetworkMap>("api/map");
}

export function ClusterMap(): VNode {
  const [page, setPage] = useState(0);
  const all = map.value?.clusters;
  if (all === undefined) return <Loading />;
  if (all.length === 0) return <Empty>This node has no clusters to show to visitors.</Empty>;
  const [start, end] = [page * clustersPerPage, (page + 1) * clustersPerPage];
  const clusters = all.slice(start, end);
  const links = clusters.flatMap((from) => from.links.map((link) => ({ ...link, from })));
  return (
    <>
      <div class={links.length > 0 ? "map linked" : "map"}>
        <Lines links={links} />
        {clusters.map((cluster) => (
          <Cluster key={cluster.id} cluster={cluster} />
        ))}
      </div>
      <Pager
        back={page > 0 && (() => setPage(page - 1))}
        next={end < all.length && (() => setPage(page + 1))}
      />
      {links.length > 0 && (
        <Table
          rows={links.slice(0, linksMax)}
          columns={linkColumns}
          keyOf={(link) => String(links.indexOf(link))}
          empty=""
        />
      )}
      {links.length > linksMax && (
        <p class="muted note">And {links.length - linksMax} more links.</p>
      )}
      {clusters.some(({ hasDetails }) => !hasDetails) && (
        <p class="muted small note">
          Names, roles and links are shown where operators share them (<code>explorer.details</code>
          ).
        </p>
      )}
    </>
  );
}

function Cluster({ cluster }: { cluster: MapCluster }): VNode {
  const { id, name, region, isSelf, members } = cluster;
  const up = members.filter(({ isReachable }) => isReachable === true).length;
  const down = members.filter(({ isReachable }) => isReachable === false).length;
  const health = down * 2 >= members.length ? "down" : down > 0 ? "degraded" : "up";
  return (
    <div class={`cluster ${health}`} data-cluster={id}>
      <div class="cluster-head">
        <h3>{name === "" ? "Unnamed" : name}</h3>
        <span class="muted small">
          {[isSelf ? "this cluster" : "", region, `${up}/${members.length} up`]
            .filter((part) => part !== "")
            .join(" · ")}
        </span>
      </div>
      <ul>
        {members.map((member) => (
          <Member key={member.id} member={member} />
        ))}
      </ul>
    </div>
  );
}

function Member({ member }: { member: MapMember }): VNode {
  const { id, name, isReachable, isLeader, isLearner, isSigner } = member;
  const isKnown = isReachable !== null && isConnected.value;
  const state = isKnown ? (isReachable ? "up" : "down") : "unknown";
  return (
    <li class={`member ${state}`} title={id}>
      <i class="dot" role="img" aria-label={state} />
      <bdi>{name === "" ? `…${id.slice(-8)}` : name}</bdi>
      {state === "down" && <Badge tone="bad">Down</Badge>}
      {isLeader && <Badge tone="info">Leader</Badge>}
      {isLearner && <Badge>Learner</Badge>}
      {isSigner && <Badge tone="warn">Signer</Badge>}
    </li>
  );
}

function toneOf({ state }: MapLink): Tone {
  if (state === "streaming" || state === "connected") return "good";
  return state === "unreachable" || state === "refused" ? "bad" : "warn";
}

function lagOf({ lagMs }: Pick<MapLink, "lagMs">): string {
  return lagMs < 2_000 ? `${count(lagMs)} ms` : duration(lagMs / 1_000);
}

const linkColumns: readonly Column<Link>[] = [
  { name: "Replication", cell: ({ from, peerName }) => `${from.name} → ${peerName}` },
  {
    name: "Prefix",
    look: "wide",
    cell: ({ prefix }) =>
      prefix === null ? <span class="muted">private</span> : <code>{prefix}</code>,
  },
  { name: "Role", look: "extra", cell: ({ role }) => role },
  { name: "State", cell: (link) => <Badge tone={toneOf(link)}>{link.state}</Badge> },
  { name: "Backlog", look: "number extra", cell: ({ backlog }) => count(backlog) },
  {
    name: "Lag",
    look: "number",
    cell: (link) => (toneOf(link) === "bad" && link.lagMs === 0 ? "–" : lagOf(link)),
  },
];

/** One curve under each pair of linked clusters, with the pair's worst state and lag. */
function Lines({ links }: { links: readonly Link[] }): VNode {
  const svg = useRef<SVGSVGElement>(null);
  const [anchors, setAnchors] = useState(new Map<string, readonly [number, number]>());
  const measure = (): void => {
    const boxes = svg.current?.parentElement?.querySelectorAll<HTMLElement>(".cluster") ?? [];
    const measured = [...boxes].map((box) => {
      const point = [
        box.offsetLeft + box.offsetWidth / 2,
        box.offsetTop + box.offsetHeight,
      ] as const;
      return [box.dataset["cluster"] ?? "", point] as const;
    });
    setAnchors(new Map(measured));
  };
  useLayoutEffect(() => {
    measure();
    addEventListener("resize", measure);
    return () => removeEventListener("resize", measure);
  }, [links]);
  const pairs = Map.groupBy(links, ({ from, peerId }) => [from.id, peerId].toSorted().join(" "));
  return (
    <svg ref={svg} aria-hidden="true">
      {[...pairs].map(([pair, between]) => {
        const [one, other] = pair.split(" ").map((id) => anchors.get(id));
        if (one === undefined || other === undefined) return null;
        const dip = Math.min(28 + Math.abs(one[0] - other[0]) / 22, 64);
        const tones = new Set(between.map(toneOf));
        const tone = tones.has("bad") ? "bad" : tones.has("warn") ? "warn" : "good";
        const bends = `${one[0]},${one[1] + dip} ${other[0]},${other[1] + dip}`;
        return (
          <g key={pair} class={tone}>
            <path d={`M${one.join()} C${bends} ${other.join()}`} />
            <text x={(one[0] + other[0]) / 2} y={(one[1] + other[1]) / 2 + dip * 0.75 + 4}>
              {tone === "bad"
                ? "down"
                : lagOf({ lagMs: Math.max(...between.map(({ lagMs }) => lagMs)) })}
            </text>
          </g>
        );
      })}
    </svg>
  );
}
