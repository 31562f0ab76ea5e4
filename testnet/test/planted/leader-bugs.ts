/** Bugs of the engines with a stable leader: `raft` and `pbft`. */
import type { PlantedBug } from "./planted-bug.ts";

const raft = "chain/src/consensus/raft/raft-engine.ts";

export const leaderBugs: readonly PlantedBug[] = [
  {
    name: "decides a Raft entry before it is committed",
    mistake: "an entry that is on this disk is taken for final",
    edits: [
      { file: raft, find: "ready.committedEntries.filter(", replace: "ready.entries.filter(" },
    ],
    harness: { kind: "conformance", engine: "raft", name: "partitions" },
    fires: ["AGREEMENT"],
    seedsMax: 16,
  },
  {
    name: "keeps its Raft group when the validators change",
    mistake: "the old members go on as if they were the new ones",
    edits: [{ file: raft, find: "next: isSameGroup ?", replace: "next: true ?" }],
    harness: { kind: "conformance", engine: "raft", name: "validator-change" },
    fires: ["LIVENESS", "PROPOSAL_DROPPED"],
    seedsMax: 8,
  },
  {
    name: "takes half of the power for a PBFT quorum",
    mistake: "two quorums need not share a correct validator",
    edits: [
      {
        file: "chain/src/consensus/links/members.ts",
        find: "return power * 3n > this.#powerTotal * BigInt(thirds);",
        replace: "return power * 2n >= this.#powerTotal;",
      },
    ],
    harness: { kind: "conformance", engine: "pbft", name: "byzantine" },
    fires: ["AGREEMENT"],
    seedsMax: 16,
  },
  {
    name: "forgets the prepared block in a PBFT view change",
    mistake: "the new leader proposes a block of its own, though another may be final",
    edits: [
      {
        file: "chain/src/consensus/pbft/agreement.ts",
        find: "this.#prepared ?? messageWire.empty()",
        replace: "messageWire.empty()",
      },
    ],
    harness: {
      kind: "test",
      file: "chain/test/consensus/pbft/pbft-engine.test.ts",
      title: "proposes a prepared block again in the next view, across a crash of all",
      because: "one node must decide alone and stay unheard for a whole view change",
    },
    fires: ["FAILED"],
    seedsMax: 1,
  },
];
