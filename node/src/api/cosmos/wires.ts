/** The messages of the Cosmos SDK's services that the node answers, not the application. */
import {
  anyWire,
  blockIdWire,
  blockWire,
  bool,
  bytes,
  embedded,
  enumerationOf,
  int64,
  message,
  optional,
  pageRequestWire,
  pageResponseWire,
  proofOpsWire,
  repeated,
  string,
  txResponseWire,
  txServiceWires,
  txWire,
  uint32,
  uint64,
  commitWire,
  evidenceListWire,
  byteStrings,
  timestampWire,
  versionWire,
} from "@pyralog/chain/codec";

const name = (type: string): string => `cosmos.base.tendermint.v1beta1.${type}`;

const nodeInfoWire = message("tendermint.p2p.DefaultNodeInfo", {
  protocolVersion: embedded(
    1,
    message("tendermint.p2p.ProtocolVersion", { p2p: uint64(1), block: uint64(2), app: uint64(3) }),
  ),
  defaultNodeId: string(2),
  listenAddr: string(3),
  network: string(4),
  version: string(5),
  channels: bytes(6),
  moniker: string(7),
  other: embedded(
    8,
    message("tendermint.p2p.DefaultNodeInfoOther", { txIndex: string(1), rpcAddress: string(2) }),
  ),
});

const versionInfoWire = message(name("VersionInfo"), {
  name: string(1),
  appName: string(2),
  version: string(3),
  gitCommit: string(4),
  buildTags: string(5),
  goVersion: string(6),
  buildDeps: repeated(7, message(name("Module"), { path: string(1), version: string(2) })),
  cosmosSdkVersion: string(8),
});

/** CometBFT's header, with the proposer in bech32. */
const sdkHeaderWire = message(name("Header"), {
  version: embedded(1, versionWire),
  chainId: string(2),
  height: int64(3),
  time: embedded(4, timestampWire),
  lastBlockId: embedded(5, blockIdWire),
  lastCommitHash: bytes(6),
  dataHash: bytes(7),
  validatorsHash: bytes(8),
  nextValidatorsHash: bytes(9),
  consensusHash: bytes(10),
  appHash: bytes(11),
  lastResultsHash: bytes(12),
  evidenceHash: bytes(13),
  proposerAddress: string(14),
});

const blockFields = {
  blockId: embedded(1, blockIdWire),
  block: embedded(2, blockWire),
  sdkBlock: embedded(
    3,
    message(name("Block"), {
      header: embedded(1, sdkHeaderWire),
      data: embedded(2, message("tendermint.types.Data", { txs: byteStrings(1) })),
      evidence: embedded(3, evidenceListWire),
      lastCommit: optional(4, commitWire),
    }),
  ),
};

const validatorSetFields = {
  blockHeight: int64(1),
  validators: repeated(
    2,
    message(name("Validator"), {
      address: string(1),
      pubKey: embedded(2, anyWire),
      votingPower: int64(3),
      proposerPriority: int64(4),
    }),
  ),
  pagination: embedded(3, pageResponseWire),
};

export const tendermintWires = {
  GetNodeInfo: {
    request: message(name("GetNodeInfoRequest"), {}),
    response: message(name("GetNodeInfoResponse"), {
      defaultNodeInfo: embedded(1, nodeInfoWire),
      applicationVersion: embedded(2, versionInfoWire),
    }),
  },
  GetSyncing: {
    request: message(name("GetSyncingRequest"), {}),
    response: message(name("GetSyncingResponse"), { syncing: bool(1) }),
  },
  GetLatestBlock: {
    request: message(name("GetLatestBlockRequest"), {}),
    response: message(name("GetLatestBlockResponse"), blockFields),
  },
  GetBlockByHeight: {
    request: message(name("GetBlockByHeightRequest"), { height: int64(1) }),
    response: message(name("GetBlockByHeightResponse"), blockFields),
  },
  GetLatestValidatorSet: {
    request: message(name("GetLatestValidatorSetRequest"), {
      pagination: optional(1, pageRequestWire),
    }),
    response: message(name("GetLatestValidatorSetResponse"), validatorSetFields),
  },
  GetValidatorSetByHeight: {
    request: message(name("GetValidatorSetByHeightRequest"), {
      height: int64(1),
      pagination: optional(2, pageRequestWire),
    }),
    response: message(name("GetValidatorSetByHeightResponse"), validatorSetFields),
  },
};

export const abciQueryWires = {
  request: message(name("ABCIQueryRequest"), {
    data: bytes(1),
    path: string(2),
    height: int64(3),
    prove: bool(4),
  }),
  response: message(name("ABCIQueryResponse"), {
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
};

const txName = (type: string): string => `cosmos.tx.v1beta1.${type}`;

export const broadcastMode = { unspecified: 0, block: 1, sync: 2, async: 3 } as const;

export const txWires = {
  /** The same bytes as the application's request, with `tx` as a message for JSON. */
  Simulate: {
    request: message(txName("SimulateRequest"), { tx: optional(1, txWire), txBytes: bytes(2) }),
    response: txServiceWires.Simulate.response,
  },
  BroadcastTx: {
    request: message(txName("BroadcastTxRequest"), {
      txBytes: bytes(1),
      mode: enumerationOf(txName("BroadcastMode"), broadcastMode)(2),
    }),
    response: message(txName("BroadcastTxResponse"), { txResponse: embedded(1, txResponseWire) }),
  },
  TxDecode: {
    request: message(txName("TxDecodeRequest"), { txBytes: bytes(1) }),
    response: message(txName("TxDecodeResponse"), { tx: embedded(1, txWire) }),
  },
  TxEncode: {
    request: message(txName("TxEncodeRequest"), { tx: optional(1, txWire) }),
    response: message(txName("TxEncodeResponse"), { txBytes: bytes(1) }),
  },
};
