/** Cuts a transaction into its shards' parts, and joins their responses. */
import { bytesFromLatin1, defined, emptyBytes, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  ClusterError,
  endless,
  keyRange,
  keysPerStep,
  storedRules,
  type KeyRange,
} from "#cluster/mvcc";
import { joinRanges, pieceRequest } from "../join-ranges.ts";
import { commitLimits } from "./limits.ts";
import type { Decision } from "./messages.ts";
import { verdictWire, type TxnPartBody } from "./txn-messages.ts";

type Keys = Pick<etcd.RangeRequest, "key" | "rangeEnd">;
type Piece = TxnPartBody["pieces"][number] & { readonly shard: string };

/** The range, cut wherever its shard changes. */
type PiecesOf = (
  range: KeyRange,
) => readonly { readonly range: KeyRange; readonly shard: { readonly id: string } }[];

interface Node {
  readonly number: number;
  readonly branches: readonly (readonly Step[])[];
}

interface Step {
  readonly operation: etcd.RequestOp;
  readonly pieces: readonly Piece[];
  readonly nested?: Node;
}

interface Joining {
  readonly taken: ReadonlySet<number>;
  readonly responses: ReadonlyMap<number, etcd.ResponseOp>;
  readonly revision: number;
  /** The headers of the responses before the first write, which have the previous revision. */
  readonly early: { revision: bigint }[];
  hasWritten: boolean;
}

export class SplitTxn {
  /** By shard id. */
  readonly parts: Map<string, { compares: TxnPartBody["compares"][number][]; pieces: Piece[] }> =
    new Map();
  readonly parents: number[] = [];
  readonly #piecesOfRange: PiecesOf;
  #root: Node = { number: 0, branches: [] };
  #compares = 0;
  #pieces = 0;
  #cuts = 0;

  constructor(piecesOf: PiecesOf) {
    this.#piecesOfRange = piecesOf;
  }

  /**
   * Call once.
   * @yields between batches of operations @throws ClusterError
   */
  *split(txn: etcd.TxnRequest): Work<void> {
    this.#root = yield* this.#node(txn);
  }

  /** Whether the client's response has anything from the shard; without a decision, if it may. */
  needsResponse(shard: string, decision?: Decision): boolean {
    const pieces = this.parts.get(shard)?.pieces ?? [];
    const asking = pieces.filter(({ operation }) => operation.requestPut?.prevKv !== false);
    if (asking.length === 0 || decision === undefined) return asking.length > 0;
    const taken = new Set(verdictWire.decode(decision.verdict, storedRules).branches);
    return asking.some(({ branch }) => taken.has(branch));
  }

  /**
   * `encoded` has the response of each shard that `needsResponse` names.
   * @yields while it sorts
   */
  *join(decision: Decision, encoded: ReadonlyMap<string, Uint8Array>): Work<etcd.TxnResponse> {
    const taken = new Set(verdictWire.decode(decision.verdict, storedRules).branches);
    const responses = new Map<number, etcd.ResponseOp>();
    for (const [shard, bytes] of encoded) {
      const pieces = this.#partOf(shard).pieces.filter(({ branch }) => taken.has(branch));
      for (const [at, response] of etcd.txnResponseWire.decode(bytes).responses.entries()) {
        responses.set(defined(pieces[at], "a response has its piece").number, response);
      }
    }
    const { revision } = decision;
    const joining: Joining = { taken, responses, revision, early: [], hasWritten: false };
    const response = yield* this.#joinNode(this.#root, joining);
    if (joining.hasWritten) for (const header of joining.early) header.revision--;
    return response;
  }

  *#node({ compare: compares, success, failure }: etcd.TxnRequest): Work<Node> {
    const node = this.parents.length;
    for (const whole of compares) {
      const number = this.#compares++;
      for (const { shard, keys: compare } of this.#cut(whole)) {
        this.#partOf(shard).compares.push({ number, node, compare });
      }
    }
    const branches: Step[][] = [];
    for (const operations of [success, failure]) {
      const [branch, steps] = [2 * node + branches.length, new Array<Step>()];
      for (const operation of operations) {
        const { requestTxn } = operation;
        if (requestTxn !== undefined) this.parents.push(branch);
        const nested = requestTxn && (yield* this.#node(requestTxn));
        const pieces = this.#piecesOf(operation, branch);
        steps.push(nested === undefined ? { operation, pieces } : { operation, pieces, nested });
        if (this.#pieces % keysPerStep === keysPerStep - 1) yield;
      }
      branches.push(steps);
    }
    return { number: node, branches };
  }

  #piecesOf(whole: etcd.RequestOp, branch: number): readonly Piece[] {
    const { requestRange, requestPut, requestDeleteRange } = whole;
    const add = (shard: string, change?: Partial<etcd.RequestOp>): Piece => {
      const operation = change === undefined ? whole : { ...whole, ...change };
      const piece = { shard, number: this.#pieces++, branch, operation };
      this.#partOf(shard).pieces.push(piece);
      return piece;
    };
    if (requestPut !== undefined) {
      return this.#cut({ key: requestPut.key, rangeEnd: emptyBytes }).map((one) => add(one.shard));
    }
    if (requestDeleteRange !== undefined) {
      return this.#cut(requestDeleteRange).map(({ shard, keys }) =>
        add(shard, { requestDeleteRange: keys }),
      );
    }
    const cut = requestRange === undefined ? [] : this.#cut(requestRange);
    return cut.map(({ shard, keys }) =>
      add(shard, { requestRange: cut.length > 1 ? pieceRequest(keys) : keys }),
    );
  }

  #cut<Asked extends Keys>(keys: Asked): readonly { shard: string; keys: Asked }[] {
    const pieces = this.#piecesOfRange(keyRange(keys.key, keys.rangeEnd));
    this.#cuts += pieces.length - 1;
    if (this.#cuts > commitLimits.cutsMax) throw new ClusterError("OPERATIONS_TOO_MANY");
    return pieces.map(({ shard, range: { from, to } }) => {
      if (pieces.length === 1) return { shard: shard.id, keys };
      const rangeEnd = bytesFromLatin1(to === endless ? "\0" : to);
      return { shard: shard.id, keys: { ...keys, key: bytesFromLatin1(from), rangeEnd } };
    });
  }

  #partOf(shard: string): NonNullable<ReturnType<SplitTxn["parts"]["get"]>> {
    const part = this.parts.get(shard) ?? { compares: [], pieces: [] };
    this.parts.set(shard, part);
    return part;
  }

  *#joinNode({ number, branches }: Node, joining: Joining): Work<etcd.TxnResponse> {
    const succeeded = joining.taken.has(2 * number);
    const responses: etcd.ResponseOp[] = [];
    for (const step of branches[succeeded ? 0 : 1] ?? []) {
      responses.push(
        Object.assign(etcd.responseOpWire.empty(), yield* this.#joinStep(step, joining)),
      );
    }
    return { header: undefined, succeeded, responses };
  }

  *#joinStep(
    { operation, pieces, nested }: Step,
    joining: Joining,
  ): Work<Partial<etcd.ResponseOp>> {
    const header = {
      clusterId: 0n,
      memberId: 0n,
      revision: BigInt(joining.revision),
      raftTerm: 0n,
    };
    if (operation.requestPut !== undefined) {
      joining.hasWritten = true;
      const prevKv = joining.responses.get(pieces[0]?.number ?? 0)?.responsePut?.prevKv;
      return { responsePut: { header, prevKv } };
    }
    const found = pieces.flatMap(({ number }) => joining.responses.get(number) ?? []);
    if (nested !== undefined) {
      const response = yield* this.#joinNode(nested, joining);
      return { responseTxn: { ...response, header: { ...header, revision: 0n } } };
    }
    const deletions = found.flatMap(({ responseDeleteRange }) => responseDeleteRange ?? []);
    const deleted = deletions.reduce((sum, one) => sum + one.deleted, 0n);
    joining.hasWritten ||= deleted > 0n;
    if (!joining.hasWritten) joining.early.push(header);
    if (operation.requestRange === undefined) {
      const prevKvs = deletions.flatMap((one) => one.prevKvs);
      return { responseDeleteRange: { header, deleted, prevKvs } };
    }
    const ranges = found.flatMap(({ responseRange }) => responseRange ?? []);
    const only = ranges.length === 1 ? ranges[0] : undefined;
    const joined = only ?? (yield* joinRanges(operation.requestRange, ranges));
    return { responseRange: { ...joined, header } };
  }
}
