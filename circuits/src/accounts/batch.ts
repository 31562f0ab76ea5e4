/** Builds a batch: its data for the chain, and its input for circom/rollup.circom. */
import { poseidon4 } from "poseidon-lite/poseidon4";
import { assert, defined, ok } from "@pyralog/chain/base";
import type { AccountTree } from "./account-tree.ts";
import { fieldsOf } from "./account.ts";
import type { Checked } from "./accounts-error.ts";
import { encodeBatch } from "./batch-data.ts";
import { paddingSlot, slotOf, wordsOf, type Operation, type Slot } from "./operation.ts";
import { publicInputsOf, type BatchContext, type BatchStatement } from "./statement.ts";
import { applyRequest, debited, type Request } from "./transition.ts";

export type Signals = bigint | readonly Signals[];

export interface BatchOrder extends BatchContext {
  /** At least one, and at most `size`. */
  readonly requests: readonly Request[];
  /** The circuit's number of slots. */
  readonly size: number;
}

export interface Batch extends BatchStatement {
  /** The state after the batch. */
  readonly tree: AccountTree;
  readonly operations: readonly Operation[];
  readonly publicInputs: readonly bigint[];
  /** The circuit's input signals by name. */
  readonly input: Readonly<Record<string, Signals>>;
}

/** A slot, with the trees in which its sender and its recipient are opened. */
interface Step {
  readonly slot: Slot;
  readonly request?: Request;
  readonly before: AccountTree;
  readonly between: AccountTree;
}

/** Refuses the whole batch if `applyRequest` refuses one of its requests. */
export function buildBatch(start: AccountTree, order: BatchOrder): Checked<Batch> {
  const { requests, size, domain, number, beneficiary } = order;
  assert(requests.length <= size, "the requests fit into the batch");
  const steps: Step[] = [];
  const operations: Operation[] = [];
  let tree = start;
  for (const request of requests) {
    const applied = applyRequest(tree, request);
    if (applied.kind === "refused") return applied;
    const { operation } = applied.value;
    operations.push(operation);
    const between = debited(tree, operation);
    steps.push({ slot: slotOf(operation), request, before: tree, between });
    tree = applied.value.tree;
  }
  while (steps.length < size) steps.push({ slot: paddingSlot, before: tree, between: tree });
  const header = { domain, oldRoot: start.root, newRoot: tree.root };
  const dataHash = steps.reduce(
    (hash, { slot }) => poseidon4([hash, ...wordsOf(slot)]),
    poseidon4([0n, domain, header.oldRoot, header.newRoot]),
  );
  const statement = { ...header, number, beneficiary, data: encodeBatch(operations), dataHash };
  const inputs = publicInputsOf(statement);
  if (inputs.kind === "refused") return inputs;
  const publicInputs = inputs.value;
  const at = (index: number): bigint => defined(publicInputs[index], "there are three inputs");
  const input = { alpha: at(0), beta: at(1), gamma: at(2), ...header, ...signalsOf(steps) };
  return ok({ ...statement, tree, operations, publicInputs, input });
}

/** A side that an operation lacks opens leaf 0 and leaves it unchanged. */
function signalsOf(steps: readonly Step[]): Readonly<Record<string, Signals>> {
  const column = (name: keyof Slot): Signals => steps.map(({ slot }) => slot[name]);
  return {
    kind: column("kind"),
    from: column("from"),
    to: column("to"),
    amount: column("amount"),
    fee: column("fee"),
    payload: column("payload"),
    opens: column("opens"),
    sender: steps.map(({ slot, before }) => fieldsOf(before.at(Number(slot.from)))),
    senderPath: steps.map(({ slot, before }) => before.groupsOf(Number(slot.from))),
    recipient: steps.map(({ slot, between }) => fieldsOf(between.at(Number(slot.to)))),
    recipientPath: steps.map(({ slot, between }) => between.groupsOf(Number(slot.to))),
    signature: steps.map(({ request }) => signatureSignalsOf(request)),
  };
}

/** An unsigned slot has zeros, for which the circuit's disabled verifier is satisfiable. */
function signatureSignalsOf(request: Request | undefined): Signals {
  if (request === undefined || !("signature" in request)) return [0n, 0n, 0n, 0n, 0n];
  const { publicKey, signature } = request;
  return [publicKey.x, publicKey.y, signature.r.x, signature.r.y, signature.s];
}
