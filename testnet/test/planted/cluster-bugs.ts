import type { PlantedBug } from "./planted-bug.ts";

export const clusterBugs: readonly PlantedBug[] = [
  {
    name: "answers reads before it has applied what they must see",
    mistake: "the index that the leader told is taken for reached",
    edits: [
      {
        file: "node/src/cluster/drivers/read-rounds.ts",
        find: "if (round?.index === undefined || round.index > index) return;",
        replace: "if (round?.index === undefined || index < 0) return;",
      },
    ],
    harness: {
      kind: "cluster",
      fixed: { faults: ["slow-disk", "pause"], lossPerMille: 100, mistakes: [] },
    },
    fires: ["STALE_ANSWER", "LINEARIZABILITY"],
    seedsMax: 20,
  },
  {
    name: "applies an entry again after a restart",
    mistake: "the saved state names the entry before its last one",
    edits: [
      {
        file: "node/src/cluster/drivers/saved-state.ts",
        find: "const about = { ...place, ",
        replace: "const about = { ...place, index: Math.max(1, place.index - 1), ",
      },
      {
        file: "node/src/cluster/machine/machine.ts",
        find: '    assert(isAgain || entry.index > this.#appliedIndex, "entries come once and in order");\n',
        replace: "",
      },
    ],
    harness: {
      kind: "cluster",
      fixed: { faults: ["power", "kill"], faultEveryMs: 1_500, checkpointEntries: 20 },
    },
    fires: ["MEMBER_FAILED", "WATCH", "LINEARIZABILITY", "DIVERGED", "WRITE_LOST", "STALE_ANSWER"],
    seedsMax: 20,
  },
  {
    name: "acknowledges entries before they are synced",
    mistake: "the answer does not wait for the disk",
    edits: [
      {
        file: "node/src/cluster/drivers/group.ts",
        find: "      await synced;\n",
        replace: "",
      },
    ],
    harness: {
      kind: "cluster",
      fixed: { faults: ["power", "slow-disk"], faultEveryMs: 800, splits: 0, mistakes: [] },
    },
    fires: [
      "WRITE_LOST",
      "WATCH",
      "LINEARIZABILITY",
      "STALE_ANSWER",
      "DIVERGED",
      "MEMBER_FAILED",
      "AssertionFailure",
    ],
    seedsMax: 20,
  },
  {
    name: "sends a state without its leases",
    mistake: "only keys are taken for the state",
    edits: [
      {
        file: "node/src/cluster/drivers/state-transfer.ts",
        find: "    piece.keys.push(key);\n",
        replace:
          '    if (new TextDecoder().decode(key).includes("lease/")) continue;\n    piece.keys.push(key);\n',
      },
    ],
    harness: {
      kind: "cluster",
      fixed: { faults: ["members", "power"], checkpointEntries: 20, faultEveryMs: 800 },
    },
    fires: ["DIVERGED", "LINEARIZABILITY", "WATCH", "STALE_ANSWER"],
    seedsMax: 20,
  },
  {
    name: "loses the writes that the saved index lacks",
    mistake: "the index is taken to cover all blocks, though checkpoints may leave it behind",
    edits: [
      {
        file: "node/src/cluster/mvcc/version-index.ts",
        find: "endMain: this.end.main,",
        replace: "endMain: Number.MAX_SAFE_INTEGER,",
      },
    ],
    harness: {
      kind: "cluster",
      fixed: {
        faults: ["power", "kill"],
        faultEveryMs: 3_000,
        checkpointEntries: 10,
        compactEveryMs: 2_000,
        mistakes: [],
        cacheBytes: 2 ** 26,
      },
    },
    fires: ["MEMBER_FAILED", "DIVERGED", "LINEARIZABILITY", "WATCH", "STALE_ANSWER"],
    seedsMax: 20,
  },
  {
    name: "skips a revision in a watch after a compaction",
    mistake: "the compacted revision is taken for gone, though it can still be read",
    edits: [
      {
        file: "node/src/cluster/mvcc/watches.ts",
        find: "    if (watch.position < compactRevision) return",
        replace:
          "    if (watch.position === compactRevision) watch.position++;\n    if (watch.position < compactRevision) return",
      },
    ],
    harness: { kind: "cluster", fixed: { compactEveryMs: 1_000 } },
    fires: ["WATCH"],
    seedsMax: 20,
  },
  {
    name: "tells a watch the new value as the one before",
    mistake: "the history is read at the change, not before it",
    edits: [
      {
        file: "node/src/cluster/mvcc/watches.ts",
        find: "const version = history.at(main - 1);",
        replace: "const version = history.at(main);",
      },
    ],
    harness: { kind: "cluster", fixed: {} },
    fires: ["WATCH"],
    seedsMax: 10,
  },
  {
    name: "ends leases by a follower's clock",
    mistake: "whoever is no candidate looks after the leases",
    edits: [
      {
        file: "node/src/cluster/drivers/leader-duties.ts",
        find: 'if (role !== "leader") {',
        replace: 'if (role === "candidate") {',
      },
      {
        file: "node/src/cluster/drivers/leader-duties.ts",
        find: "this.#group.order({ leaseRevoke: { id }, decidedAt })",
        replace: "this.#group.propose({ leaseRevoke: { id }, decidedAt })",
      },
    ],
    harness: { kind: "cluster", fixed: { faults: [] } },
    fires: ["LINEARIZABILITY"],
    seedsMax: 20,
  },
  {
    name: "says that a lease is gone while its keys are there",
    mistake: "the leader's clock is taken for what is agreed",
    edits: [
      {
        file: "node/src/cluster/drivers/leader-duties.ts",
        find: "return this.#awaitEnd(lease);",
        replace: "return 0n;",
      },
    ],
    harness: { kind: "cluster", fixed: { faults: ["pause", "isolation"], renewsLate: true } },
    fires: ["LINEARIZABILITY"],
    seedsMax: 20,
  },
  {
    name: "takes a key with a lease that it has left",
    mistake: "a key that is written anew hangs on both leases",
    edits: [
      {
        file: "node/src/cluster/mvcc/lessor.ts",
        find: "    if (before !== 0n) map.delete(folderOf(before) + key);\n",
        replace: "",
      },
    ],
    harness: { kind: "cluster", fixed: { faults: [] } },
    fires: ["LINEARIZABILITY", "WATCH", "DIVERGED", "MEMBER_FAILED"],
    seedsMax: 20,
  },
  {
    name: "leaves a joining member without a way to answer",
    mistake: "only known members are written to",
    edits: [
      {
        file: "node/src/cluster/drivers/links.ts",
        find: "members.size === 0 ? speaker : members.nodeOf(to)",
        replace: "members.nodeOf(to) ?? (to < 0 ? speaker : undefined)",
      },
    ],
    harness: { kind: "cluster", fixed: { faults: ["members"], faultEveryMs: 400 } },
    fires: ["LIVENESS"],
    seedsMax: 10,
  },
  {
    name: "applies an entry of a partition again after a restart",
    mistake: "the saved state names the entry before its last one",
    edits: [
      {
        file: "node/src/cluster/partitions/partitions.ts",
        find: "({ ...group, ...place })",
        replace: "({ ...group, ...place, index: Math.max(1, place.index - 1) })",
      },
    ],
    harness: {
      kind: "cluster",
      fixed: { faults: ["power", "kill"], splits: 2, checkpointEntries: 20 },
    },
    fires: ["MEMBER_FAILED", "WATCH", "LINEARIZABILITY", "DIVERGED", "WRITE_LOST", "STALE_ANSWER"],
    seedsMax: 20,
  },
  {
    name: "sends writes to the next group of a partition that the old one still brings",
    mistake: "a group is taken for over as soon as the next one begins",
    edits: [
      {
        file: "node/src/cluster/drivers/partition-groups.ts",
        find: "const isOver = state.partitions.group(number) === undefined;",
        replace: "const isOver = state.partitions.list().some(({ next }) => next > number);",
      },
    ],
    harness: {
      kind: "cluster",
      fixed: { faults: ["members", "slow-disk"], splits: 4, faultEveryMs: 400, clients: 6 },
    },
    fires: ["MEMBER_FAILED", "LINEARIZABILITY", "WRITE_LOST", "STALE_ANSWER", "LIVENESS"],
    seedsMax: 20,
  },
  {
    name: "founds its cluster again after it has lost its data",
    mistake: "an empty data directory is taken for a first start",
    edits: [
      {
        file: "node/src/cluster/drivers/member.ts",
        find: "membership === undefined ? options.founders : []",
        replace: "options.founders",
      },
      {
        file: "node/src/cluster/drivers/membership/standing.ts",
        find: "if (hasStarted && this.#isBlank && !this.isFenced) this.#hearOfLoss(clusterId);",
        replace: "",
      },
    ],
    harness: { kind: "cluster", fixed: { faults: [], mistakes: ["lost-data"] } },
    fires: ["DIVERGED"],
    seedsMax: 10,
  },
  {
    name: "takes part in Raft with a forgotten log",
    mistake: "a member without data hears whoever lists it",
    edits: [
      {
        file: "node/src/cluster/drivers/membership/standing.ts",
        find: "isMember && !hasStarted && !isOutdated && !isFromBefore",
        replace: "isMember",
      },
    ],
    harness: { kind: "cluster", fixed: { mistakes: ["lost-data"] } },
    fires: ["MEMBER_FAILED", "DIVERGED"],
    seedsMax: 10,
  },
  {
    name: "goes on serving after another member was restored",
    mistake: "a later lineage is not heeded",
    edits: [
      {
        file: "node/src/cluster/drivers/membership/standing.ts",
        find: "if (this.expects(peer)) this.learn(lineage, peer);",
        replace: "",
      },
    ],
    harness: { kind: "cluster", fixed: { mistakes: ["restore"] } },
    fires: ["DIVERGED"],
    seedsMax: 10,
  },
  {
    name: "issues revisions again after a restore",
    mistake: "the restored cluster goes on from the backup's revision",
    edits: [
      {
        file: "node/src/cluster/drivers/restore.ts",
        find: "bumped(stateIn(table), { ...parts, isSharded })",
        replace: "stateIn(table)",
      },
    ],
    harness: { kind: "cluster", fixed: { mistakes: ["restore"] } },
    fires: ["STALE_ANSWER"],
    seedsMax: 10,
  },
  {
    name: "keeps its first address in the member list",
    mistake: "a changed listen address is not recorded",
    edits: [
      {
        file: "node/src/cluster/drivers/membership/presence.ts",
        find: "if (wanted !== recorded) {",
        replace: 'if (wanted === "") {',
      },
    ],
    harness: { kind: "cluster", fixed: { mistakes: ["new-address"] } },
    fires: ["LIVENESS"],
    seedsMax: 10,
  },
];
