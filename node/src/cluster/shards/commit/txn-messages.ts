/**
 * A transaction, flattened for its shards. The transaction and those nested in it are **nodes**,
 * numbered in order from zero. Node n has the **branches** 2n (success) and 2n + 1 (failure). An
 * operation is cut at shard boundaries into **pieces**, numbered in the order of execution.
 */
import {
  bool,
  embedded,
  etcd,
  message,
  repeated,
  string,
  uint32,
  uint32s,
  type MessageValue,
} from "@pyralog/chain/codec";

export const txnPartWire = message("pyralog.shards.TxnPart", {
  /** `number` is common to the pieces of one compare. */
  compares: repeated(
    1,
    message("pyralog.shards.ComparePiece", {
      number: uint32(1),
      node: uint32(2),
      compare: embedded(3, etcd.compareWire),
    }),
  ),
  pieces: repeated(
    2,
    message("pyralog.shards.OperationPiece", {
      number: uint32(1),
      branch: uint32(2),
      operation: embedded(3, etcd.requestOpWire),
    }),
  ),
  /** The branch that contains each node after the first. */
  parents: uint32s(3),
});
export type TxnPartBody = MessageValue<typeof txnPartWire>;

export const txnVoteWire = message("pyralog.shards.TxnVote", {
  compares: repeated(
    1,
    message("pyralog.shards.CompareVote", {
      number: uint32(1),
      node: uint32(2),
      holds: bool(3),
      /** The piece has no keys, so it counts only if the others have none either. */
      isEmpty: bool(4),
    }),
  ),
  pieces: repeated(
    2,
    message("pyralog.shards.PieceVote", {
      number: uint32(1),
      branch: uint32(2),
      /** An upper bound. */
      writes: uint32(3),
      /** The refusal, if the piece's branch is taken. */
      code: string(4),
    }),
  ),
});
export type TxnVote = MessageValue<typeof txnVoteWire>;

export const verdictWire = message("pyralog.shards.TxnVerdict", {
  /** The branches that are taken. */
  branches: uint32s(1),
  /** For each piece, the sub-revision of its first write. */
  subs: uint32s(2),
});
