/** The messages of ABCI 2.0 as CometBFT 0.38 has them, without the fields left unread. */
import {
  bool,
  bytes,
  byteStrings,
  embedded,
  enumeration,
  int32,
  int64,
  message,
  proofOpsWire,
  optional,
  repeated,
  string,
  strings,
  timestampWire,
  uint32,
  uint32s,
  uint64,
  validatorUpdateWire,
} from "@pyralog/chain/codec";

const abci: typeof message = (name, fields) => message(`tendermint.abci.${name}`, fields);

const validator = abci("Validator", { address: bytes(1), power: int64(3) });
const vote = abci("VoteInfo", { validator: embedded(1, validator), flag: enumeration(3) });
const extendedVote = abci("ExtendedVoteInfo", {
  validator: embedded(1, validator),
  flag: enumeration(5),
});
const commitInfo = abci("CommitInfo", { round: int32(1), votes: repeated(2, vote) });
const extendedCommitInfo = abci("ExtendedCommitInfo", {
  round: int32(1),
  votes: repeated(2, extendedVote),
});
const misbehavior = abci("Misbehavior", {
  type: enumeration(1),
  validator: embedded(2, validator),
  height: int64(3),
  time: embedded(4, timestampWire),
  powerTotal: int64(5),
});
const snapshot = abci("Snapshot", {
  height: uint64(1),
  format: uint32(2),
  chunks: uint32(3),
  hash: bytes(4),
  metadata: bytes(5),
});
const blockFields = {
  height: int64(5),
  time: embedded(6, timestampWire),
  nextValidatorsHash: bytes(7),
  proposerAddress: bytes(8),
};

export const requestWires = {
  initChain: abci("RequestInitChain", {
    time: embedded(1, timestampWire),
    chainId: string(2),
    consensusParams: bytes(3),
    validators: repeated(4, validatorUpdateWire),
    appStateBytes: bytes(5),
    initialHeight: int64(6),
  }),
  query: abci("RequestQuery", {
    data: bytes(1),
    path: string(2),
    height: int64(3),
    prove: bool(4),
  }),
  checkTx: abci("RequestCheckTx", { tx: bytes(1), type: enumeration(2) }),
  offerSnapshot: abci("RequestOfferSnapshot", {
    snapshot: embedded(1, snapshot),
    appHash: bytes(2),
  }),
  loadSnapshotChunk: abci("RequestLoadSnapshotChunk", {
    height: uint64(1),
    format: uint32(2),
    chunk: uint32(3),
  }),
  applySnapshotChunk: abci("RequestApplySnapshotChunk", {
    index: uint32(1),
    chunk: bytes(2),
    sender: string(3),
  }),
  prepareProposal: abci("RequestPrepareProposal", {
    txBytesMax: int64(1),
    txs: byteStrings(2),
    lastCommit: embedded(3, extendedCommitInfo),
    misbehavior: repeated(4, misbehavior),
    ...blockFields,
  }),
  /** `RequestProcessProposal` has the same fields. */
  block: abci("RequestFinalizeBlock", {
    txs: byteStrings(1),
    lastCommit: embedded(2, commitInfo),
    misbehavior: repeated(3, misbehavior),
    hash: bytes(4),
    ...blockFields,
  }),
  extendVote: abci("RequestExtendVote", { hash: bytes(1), height: int64(2) }),
  verifyVoteExtension: abci("RequestVerifyVoteExtension", {
    hash: bytes(1),
    validatorAddress: bytes(2),
    height: int64(3),
    extension: bytes(4),
  }),
};

export const responseWires = {
  exception: abci("ResponseException", { error: string(1) }),
  info: abci("ResponseInfo", {
    data: string(1),
    version: string(2),
    appVersion: uint64(3),
    lastBlockHeight: int64(4),
    lastBlockAppHash: bytes(5),
  }),
  initChain: abci("ResponseInitChain", {
    consensusParams: bytes(1),
    validators: repeated(2, validatorUpdateWire),
    appHash: bytes(3),
  }),
  query: abci("ResponseQuery", {
    code: uint32(1),
    log: string(3),
    info: string(4),
    index: int64(5),
    key: bytes(6),
    value: bytes(7),
    proofOps: optional(8, proofOpsWire),
    height: int64(9),
    codespace: string(10),
  }),
  commit: abci("ResponseCommit", { retainHeight: int64(3) }),
  listSnapshots: abci("ResponseListSnapshots", { snapshots: repeated(1, snapshot) }),
  loadSnapshotChunk: abci("ResponseLoadSnapshotChunk", { chunk: bytes(1) }),
  applySnapshotChunk: abci("ResponseApplySnapshotChunk", {
    result: enumeration(1),
    refetchChunks: uint32s(2),
    rejectSenders: strings(3),
  }),
  prepareProposal: abci("ResponsePrepareProposal", { txs: byteStrings(1) }),
  extendVote: abci("ResponseExtendVote", { extension: bytes(1) }),
  /** The responses to `OfferSnapshot` and `VerifyVoteExtension` have the same field. */
  status: abci("ResponseProcessProposal", { status: enumeration(1) }),
};
