import type { PlantedBug } from "./planted-bug.ts";

const machine = "node/src/cluster/machine/cross-cluster/cross-cluster-state.ts";
const judge = "node/src/cluster/machine/cross-cluster/check-part.ts";
const fires = ["ATOMICITY", "LIVENESS", "DIVERGED", "LINEARIZABILITY", "WRITE_LOST"];
const shielded = { kind: "across", fixed: { isShielded: true } } as const;

export const acrossBugs: readonly PlantedBug[] = [
  {
    name: "forgets a yes in a crash",
    mistake: "what is prepared is kept in memory alone",
    edits: [
      {
        file: machine,
        find: "    this.#store.set(nameOf(prepared.part.id), preparedPartWire.encode(prepared));\n",
        replace: "",
      },
    ],
    harness: { kind: "across", fixed: {} },
    fires,
    seedsMax: 20,
  },
  {
    name: "holds only the keys that a transaction writes",
    mistake: "a condition is taken for settled once it was looked at",
    edits: [
      {
        file: "node/src/cluster/machine/cross-cluster/written-ranges.ts",
        find: "...txn.compare.map(rangeOf), ",
        replace: "",
      },
    ],
    harness: { kind: "across", fixed: {} },
    fires,
    seedsMax: 40,
  },
  {
    name: "applies an outcome twice",
    mistake: "a new leader begins with the first height, and the log trusts it",
    edits: [
      {
        file: "node/src/federation/cross-cluster/machine/participant.ts",
        find: "this.#next = (state.height ?? 0n) + 1n;",
        replace: "this.#next = 1n;",
      },
      {
        file: machine,
        find: "    if (decided.height <= (this.height ?? 0n)) return false;\n",
        replace: "",
      },
    ],
    harness: { kind: "across", fixed: {} },
    fires,
    seedsMax: 20,
  },
  {
    name: "lets plain writes through to keys that are held",
    mistake: "transactions across clusters are kept apart from one another alone",
    edits: [
      {
        file: "node/src/cluster/machine/machine.ts",
        find: " ?? across.checkFree(request)",
        replace: "",
      },
    ],
    harness: { kind: "across", fixed: {} },
    fires,
    seedsMax: 20,
  },
  {
    name: "frees the keys before the outcome",
    mistake: "the cluster's part is taken for done once the chain has its answer",
    edits: [
      {
        file: machine,
        find: "    if (prepared.isYes !== isYes) this.#holds.free(id);",
        replace: "    this.#holds.free(id);",
      },
    ],
    harness: { kind: "across", fixed: {} },
    fires,
    seedsMax: 20,
  },
  {
    name: "prepares a part whose keys another one holds",
    mistake: "the chain's order is taken for enough to keep transactions apart",
    edits: [{ file: judge, find: '  if (isHeld) return refused("held");\n', replace: "" }],
    harness: { kind: "across", fixed: {} },
    fires,
    seedsMax: 20,
  },
  {
    name: "writes what was aborted",
    mistake: "an outcome is taken for a commitment",
    edits: [
      {
        file: machine,
        find: "if (!isCommitted || txn === undefined) return this.#remove",
        replace: "if (txn === undefined) return this.#remove",
      },
    ],
    harness: { kind: "across", fixed: {} },
    fires,
    seedsMax: 20,
  },
  {
    name: "holds keys for ever once their transaction is over",
    mistake: "only an answer frees them",
    edits: [
      {
        file: machine,
        find: "    this.#holds.free(id);\n    const { txn } = prepared.part;",
        replace: "    const { txn } = prepared.part;",
      },
    ],
    harness: { kind: "across", fixed: {} },
    fires,
    seedsMax: 20,
  },
  {
    name: "passes over the outcome of what an earlier leader prepared",
    mistake: "a new leader knows only the transactions that came while it led",
    edits: [
      {
        file: "node/src/federation/cross-cluster/machine/participant.ts",
        find: "this.#open = new Set(state.waiting().map(({ part }) => part.id));",
        replace: "this.#open = new Set();",
      },
    ],
    harness: { kind: "across", fixed: {} },
    fires,
    seedsMax: 20,
  },
  {
    name: "leaves out a height when the leader changes",
    mistake: "the next height is counted from the one after the last",
    edits: [
      {
        file: "node/src/federation/cross-cluster/machine/participant.ts",
        find: "this.#next = (state.height ?? 0n) + 1n;",
        replace: "this.#next = (state.height ?? 0n) + 2n;",
      },
    ],
    harness: { kind: "across", fixed: {} },
    fires,
    seedsMax: 20,
  },
];

/** In payments from the shielded pool. */
export const marketBugs: readonly PlantedBug[] = [
  {
    name: "spends a reserved note",
    mistake: "only a note that is spent for good counts as taken",
    edits: [
      {
        file: "circuits/src/shielded/accounting.ts",
        find: "  throw new TxError(shieldedRefusals.NULLIFIER_RESERVED, detail);\n",
        replace: "",
      },
      {
        file: "circuits/src/shielded/invariants.ts",
        find: "faultOfReservations(store, idsPayingShielded(store))",
        replace: "undefined",
      },
      {
        file: "circuits/src/shielded/genesis.ts",
        find: "if (fault !== undefined) list",
        replace: "if (false) list",
      },
      {
        file: "circuits/src/shielded/genesis.ts",
        find: "if (store.has(nullifierKey(nullifier)))",
        replace: "if (false)",
      },
    ],
    harness: shielded,
    fires: ["SUPPLY", "ATOMICITY"],
    seedsMax: 10,
  },
  {
    name: "pays for an aborted purchase",
    mistake: "a shielded payment is made whatever the outcome",
    edits: [
      {
        file: "circuits/src/shielded/reservations.ts",
        find: "if (isCommitted) record(",
        replace: "record(",
      },
    ],
    harness: shielded,
    fires: ["SUPPLY", "ATOMICITY"],
    seedsMax: 10,
  },
  {
    name: "counts one note for two sellers",
    mistake: "a cluster does not ask whom a note was meant for",
    edits: [
      {
        file: "circuits/src/notes/cluster-payment.ts",
        find: " && names(note.memo, cluster)",
        replace: "",
      },
    ],
    harness: shielded,
    fires: ["SUPPLY", "ATOMICITY"],
    seedsMax: 10,
  },
];
