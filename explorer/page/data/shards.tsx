/** The shard map for any user, with each shard's size and a move's progress for administrators. */
import type { VNode } from "preact";
import { byteSize, count, counted, percent, share } from "../format.ts";
import { Badge, Bar, Card, Empty, Stat, Table, nowMs, type Column } from "../parts/layout.tsx";
import { Await, useLoad } from "../parts/load.tsx";
import { href } from "../route.ts";
import { shown } from "./editor.tsx";
import { ask, decode } from "./etcd.ts";
import { DataPage } from "./frame.tsx";

/** The JSON of `pyralog.cluster.v1.ShardsResponse`, which omits empty fields. */
interface Shards {
  readonly map?: ShardMap;
  readonly self?: string;
  readonly unheard?: readonly string[];
  readonly loads?: readonly Load[];
  readonly progress?: { readonly keys?: string; readonly copied_keys?: string };
}

interface ShardMap {
  readonly version?: string;
  readonly shards?: readonly Shard[];
  readonly assignments?: readonly { readonly prefix: string; readonly shard: string }[];
  readonly ranges?: readonly (Span & { readonly shard: string })[];
  readonly move?: Move;
  readonly failure?: string;
  readonly is_balancing?: boolean;
  readonly draining?: readonly string[];
}

interface Shard {
  readonly id: string;
  readonly name: string;
  readonly endpoints?: readonly string[];
}

interface Span {
  readonly key?: string;
  readonly end?: string;
}

interface Move {
  readonly prefix?: string;
  readonly span?: Span;
  readonly from: string;
  readonly to: string;
  readonly failure?: string;
}

interface Load {
  readonly shard: string;
  readonly is_reachable?: boolean;
  readonly prefixes?: readonly { readonly keys?: string; readonly bytes?: string }[];
  readonly in_doubt?: readonly unknown[];
}

const [mapEveryMs, sizesEveryMs] = [2_000, 60_000];
const ownedMax = 12;

export function View(): VNode {
  return (
    <DataPage title="Shards" about="The clusters that share this key space, and what each owns.">
      <Listing />
    </DataPage>
  );
}

function Listing(): VNode {
  const loaded = useLoad(() => ask<Shards>("shards/map", {}), {
    version: Math.floor(nowMs.value / mapEveryMs),
  });
  return (
    <Await of={loaded}>
      {({ map = {}, ...rest }) =>
        map.shards === undefined ? (
          <Card>
            <Empty>
              This cluster holds all its keys itself. Add capacity with{" "}
              <code>pyralog shard add</code>.
            </Empty>
          </Card>
        ) : (
          <Sharded {...rest} map={map} />
        )
      }
    </Await>
  );
}

function Sharded({ map, self, unheard = [] }: Shards & { map: ShardMap }): VNode {
  // Every shard counts its keys for this answer, so it is asked for rarely.
  const sizes = useLoad(() => ask<Shards>("shards/list", {}), {
    version: `${map.version} ${Math.floor(nowMs.value / sizesEveryMs)}`,
  });
  const { loads = [] } = sizes.value ?? {};
  const { shards = [], move } = map;
  const isKnown = loads.length > 0;
  return (
    <>
      <div class="stats">
        <Stat label="Shards" note={`Map version ${map.version}`}>
          {shards.length}
        </Stat>
        <Stat label="Keys" note={isKnown ? byteSize(sum(loads, "bytes")) : undefined}>
          {isKnown ? count(sum(loads, "keys")) : "–"}
        </Stat>
        <Stat label="Balancer" note="Moves ranges between shards">
          {map.is_balancing === true ? "On" : "Off"}
        </Stat>
      </div>
      <Warnings map={map} unheard={unheard} loads={loads} />
      {move !== undefined && <Moving map={map} move={move} />}
      <Card>
        <div class="stacked">
          <Table
            rows={shards}
            columns={columnsFor({ map, self, loads })}
            keyOf={({ id }) => id}
            empty=""
          />
        </div>
        {sizes.error !== undefined && (
          <p class="muted small note">
            {/permission denied/.test(sizes.error)
              ? "Only administrators see the sizes."
              : `The sizes are not known: ${sizes.error}`}
          </p>
        )}
      </Card>
    </>
  );
}

function Warnings(props: {
  map: ShardMap;
  unheard: readonly string[];
  loads: readonly Load[];
}): VNode {
  const { map, unheard, loads } = props;
  const { failure } = map;
  const inDoubt = loads.flatMap((load) => load.in_doubt ?? []).length;
  return (
    <>
      {unheard.length > 0 && (
        <p class="notice warn">
          The restored root waits for {unheard.map((id) => nameIn(map, id)).join(", ")}, so this map
          may be old.
        </p>
      )}
      {inDoubt > 0 && (
        <p class="notice warn">
          Transactions across shards have {counted(inDoubt, "part")} in doubt. See{" "}
          <code>pyralog shard list</code>.
        </p>
      )}
      {failure !== undefined && <p class="notice warn">The last move failed: {failure}</p>}
    </>
  );
}

function columnsFor(of: {
  map: ShardMap;
  self: string | undefined;
  loads: readonly Load[];
}): readonly Column<Shard>[] {
  const { map, self, loads } = of;
  const loadOf = ({ id }: Shard): readonly Load[] => loads.filter(({ shard }) => shard === id);
  const isUp = (shard: Shard): boolean => loadOf(shard)[0]?.is_reachable === true;
  const name = (shard: Shard): VNode => (
    <span class="tags">
      <bdi>{shard.name}</bdi>
      {shard === map.shards?.[0] && <Badge tone="info">Root</Badge>}
      {shard.id === self && <Badge>This cluster</Badge>}
      {map.draining?.includes(shard.id) === true && <Badge tone="warn">Draining</Badge>}
      {loads.length > 0 && !isUp(shard) && <Badge tone="bad">Unreachable</Badge>}
    </span>
  );
  const size = (shard: Shard, unit: "keys" | "bytes"): string =>
    isUp(shard) ? (unit === "keys" ? count : byteSize)(sum(loadOf(shard), unit)) : "–";
  return [
    { name: "Shard", cell: name },
    { name: "Owns", look: "wide", cell: (shard) => <Owned map={map} shard={shard} /> },
    { name: "Keys", look: "number", cell: (shard) => size(shard, "keys") },
    { name: "Size", look: "number", cell: (shard) => size(shard, "bytes") },
    {
      name: "Endpoints",
      cell: ({ endpoints = [] }) => (
        <ul class="mono muted">
          {endpoints.map((endpoint) => (
            <li key={endpoint}>{endpoint}</li>
          ))}
        </ul>
      ),
    },
  ];
}

function Owned({ map, shard }: { map: ShardMap; shard: Shard }): VNode {
  const isOwn = (each: { readonly shard: string }): boolean => each.shard === shard.id;
  const owned = [
    ...(map.assignments ?? []).filter(isOwn).map(({ prefix }) => (
      <a key={prefix} class="mono" href={href("data", decode(prefix) ?? "")}>
        {shown(prefix)}
      </a>
    )),
    ...(map.ranges ?? []).filter(isOwn).map((span) => <code key={span.key}>{spanText(span)}</code>),
  ];
  const isRoot = shard === map.shards?.[0];
  const rest = owned.length > ownedMax ? `and ${count(owned.length - ownedMax)} more` : "";
  return (
    <ul>
      {owned.slice(0, ownedMax).map((each) => (
        <li key={each.key}>{each}</li>
      ))}
      {rest !== "" && <li class="muted">{rest}</li>}
      {isRoot && <li class="muted">All other keys</li>}
      {!isRoot && owned.length === 0 && <li class="muted">Nothing yet</li>}
    </ul>
  );
}

function Moving({ map, move }: { map: ShardMap; move: Move }): VNode {
  const { value } = useLoad(() => ask<Shards>("shards/progress", {}), {
    version: Math.floor(nowMs.value / mapEveryMs),
  });
  const { keys = 0, copied_keys: copied = 0 } = value?.progress ?? {};
  const done = Math.min(share(BigInt(copied), BigInt(keys)), 1);
  return (
    <Card title="Move in progress">
      <div class="rule">
        <span>
          <code>{move.prefix === undefined ? spanText(move.span ?? {}) : shown(move.prefix)}</code>{" "}
          from {nameIn(map, move.from)} to {nameIn(map, move.to)}
          {move.failure !== undefined && `, being cancelled: ${move.failure}`}
        </span>
        {done > 0 && <span class="muted small">{percent(done)} copied</span>}
        {done > 0 && <Bar value={done} />}
      </div>
    </Card>
  );
}

function spanText({ key, end }: Span): string {
  return `[${shown(key, 40)}, ${shown(end, 40)})`;
}

function nameIn({ shards = [] }: ShardMap, id: string): string {
  return shards.find((shard) => shard.id === id)?.name ?? id;
}

function sum(loads: readonly Load[], unit: "keys" | "bytes"): number {
  const prefixes = loads.flatMap((load) => load.prefixes ?? []);
  return prefixes.reduce((total, prefix) => total + Number(prefix[unit] ?? 0), 0);
}
