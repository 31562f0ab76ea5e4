import type { PlantedBug } from "./planted-bug.ts";

const replicas = "node/src/cluster/replicas";
const small = { members: 1, clusters: 3, isStar: false, evictAfterMs: 0 } as const;

export const replicationBugs: readonly PlantedBug[] = [
  {
    name: "collects a tombstone too early",
    mistake: "a deletion is taken for stable once it is in the change log",
    edits: [
      {
        file: `${replicas}/tidy.ts`,
        find: "Math.min(replica.logged, ...holders(replica).map(({ stable }) => stable))",
        replace: "replica.logged",
      },
    ],
    harness: { kind: "replication", fixed: { ...small, faults: ["partition"] } },
    fires: ["RESURRECTED", "DIVERGED"],
    seedsMax: 20,
  },
  {
    name: "applies a forwarded write twice",
    mistake: "a request that comes again is taken for a new one",
    edits: [
      {
        file: `${replicas}/forwarded-writes.ts`,
        find: "  if (known !== undefined) return known;\n",
        replace: "",
      },
    ],
    harness: { kind: "replication", fixed: { ...small, faults: ["reset"] } },
    fires: ["APPLIED_TWICE"],
    seedsMax: 20,
  },
  {
    name: "moves a prefix without a fence",
    mistake: "the old shard goes on serving a prefix that it has released",
    edits: [
      {
        file: `${replicas}/shards.ts`,
        find: "state.isHandedOver && movingRange",
        replace: "state.isHandedOver && map.move?.from !== state.self && movingRange",
      },
    ],
    harness: { kind: "shards", fixed: { members: 1 } },
    fires: ["LINEARIZABILITY"],
    seedsMax: 20,
  },
  {
    name: "counts versions anew after a move",
    mistake: "the new home writes every key once more, and all in one revision",
    edits: [
      {
        file: `${replicas}/promotion.ts`,
        find: "if (!recordsRevisions(context.level(), replica)) yield*",
        replace: "if (replica.isTracked) yield*",
      },
      {
        file: `${replicas}/merge-batch.ts`,
        find: "winnerOf(state)?.revisions?.version",
        replace: "undefined",
      },
    ],
    harness: { kind: "replication", fixed: { ...small, faults: ["promote"] } },
    fires: ["KEY_FIELDS"],
    seedsMax: 20,
  },
  {
    name: "renumbers the keys that it moves",
    mistake: "the new shard takes a key's last revision for that of its creation",
    edits: [
      {
        file: "node/src/cluster/shards/moves/moves.ts",
        find: "Number(fields.createRevision)",
        replace: "Number(fields.modRevision)",
      },
    ],
    harness: { kind: "shards", fixed: { members: 1 } },
    fires: ["KEY_FIELDS"],
    seedsMax: 20,
  },
  {
    name: "mixes the create revisions of two homes",
    mistake: "a write records the local create revision, beside older ones of the first home",
    edits: [{ file: `${replicas}/revisions.ts`, find: "inherited ?? history", replace: "history" }],
    harness: { kind: "replication", fixed: { ...small, faults: ["promote"] } },
    fires: ["KEY_FIELDS"],
    seedsMax: 20,
  },
  {
    name: "forgets its writes when it leaves a prefix",
    mistake: "keys that are there when a prefix is added are taken for older than all others",
    edits: [
      {
        file: `${replicas}/configure.ts`,
        find: "forgets || !depart(context, replica)",
        replace: "forgets || replica.type === 0 || !depart(context, replica)",
      },
    ],
    harness: { kind: "replication", fixed: { ...small, faults: ["leave"] } },
    fires: ["RESURRECTED", "APPLIED_TWICE"],
    seedsMax: 20,
  },
  {
    name: "keeps its actor id after a restore",
    mistake: "a restored cluster is taken for the one that the backup was made of",
    edits: [
      {
        file: `${replicas}/replicas.ts`,
        find: "    for (const replica of this.#kept) renewActor(this.#context, replica);\n",
        replace: "",
      },
    ],
    harness: { kind: "replication", fixed: { ...small, faults: ["restore"] } },
    fires: ["WRITE_LOST", "DIVERGED", "RESURRECTED"],
    seedsMax: 20,
  },
];
