import type { PlantedBug } from "./planted-bug.ts";

const drivers = "node/src/federation/replication/shards";
const harness = { kind: "bank", fixed: { members: 1 } } as const;

export const shardBugs: readonly PlantedBug[] = [
  {
    name: "commits early across shards",
    mistake: "a participant that is slow to answer is taken for prepared",
    edits: [
      {
        file: `${drivers}/commit/attempt.ts`,
        find: "await this.#prepare(shard, true);",
        replace:
          "await this.#given.links.parts.within(200, attempted(this.#prepare(shard, true)));",
      },
    ],
    harness,
    // Without the participant's vote, the decider may number its writes out of order, and assert.
    fires: ["ATOMICITY", "MEMBER_FAILED"],
    seedsMax: 20,
  },
  {
    name: "commits what it has told a participant to abort",
    mistake: "the decider does not check its fence",
    edits: [
      {
        file: "node/src/cluster/shards/commit/decisions.ts",
        find: "reservation > fence && reservation >= settled",
        replace: "fence >= 0 && settled >= 0",
      },
    ],
    harness,
    fires: ["ATOMICITY"],
    seedsMax: 200,
  },
  {
    name: "reads a stale snapshot",
    mistake: "a range is read at the lowest revision of its shards",
    edits: [
      {
        file: `${drivers}/reads/shard-reads.ts`,
        find: "Math.max(...revisions)",
        replace: "Math.min(...revisions)",
      },
    ],
    harness,
    fires: ["LINEARIZABILITY"],
    seedsMax: 20,
  },
  {
    name: "reads past a reservation",
    mistake: "reads and watches do not wait for a prepared part",
    edits: [
      {
        file: "node/src/cluster/shards/commit/commits.ts",
        find: "reservations.add(prepared.reservation, locks.writes)",
        replace: "reservations.add(prepared.reservation, [])",
      },
    ],
    harness,
    fires: ["ATOMICITY", "WATCH"],
    seedsMax: 20,
  },
];
