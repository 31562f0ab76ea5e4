/** The EVM module's protobuf messages. Clients import them without loading the EVM. */
import {
  bool,
  bytes,
  byteStrings,
  createUpdateParamsWire,
  embedded,
  message,
  optional,
  pageRequestWire,
  pageResponseWire,
  repeated,
  string,
  uint32,
  uint64,
  type MessageValue,
} from "@pyralog/chain/codec";
import { callWire } from "./call.ts";

export * from "./call.ts";
export { tokenTransferIn } from "./token-transfer.ts";

const name = <Name extends string>(of: Name): `pyralog.evm.v1.${Name}` => `pyralog.evm.v1.${of}`;

const logWire = message(name("Log"), { address: bytes(1), topics: byteStrings(2), data: bytes(3) });
export type EthereumLog = MessageValue<typeof logWire>;

/** One transaction, as the header's two roots need it. */
export const ranWire = message(name("Ran"), { transaction: bytes(1), receipt: bytes(2) });

export const usedWire = message(name("Used"), {
  count: uint32(1),
  gas: uint64(2),
  bloom: bytes(3),
});

/** The header fields that vary from block to block. */
export const headWire = message(name("Head"), {
  number: uint64(1),
  timestamp: uint64(2),
  gasUsed: uint64(3),
  /** These are empty where no transaction ran. */
  transactionsRoot: bytes(4),
  receiptsRoot: bytes(5),
  bloom: bytes(6),
  /** The previous block's consensus hash. */
  previous: bytes(7),
  /** Known once the next block begins. */
  stateRoot: bytes(8),
  parentHash: bytes(9),
  hash: bytes(10),
});
export type Head = MessageValue<typeof headWire>;

export const headersWire = message(name("Headers"), { heads: repeated(1, headWire) });

const paramsWire = message(name("Params"), {
  /** Whether a transaction that creates a contract may be signed without a chain id. */
  keylessDeployments: bool(1),
});
export type Params = MessageValue<typeof paramsWire>;

export const updateParamsWire = createUpdateParamsWire(paramsWire);

export const queryWires = {
  Account: {
    request: message(name("AccountRequest"), { address: bytes(1) }),
    response: message(name("AccountResponse"), {
      balance: string(1),
      nonce: uint64(2),
      code: bytes(3),
    }),
  },
  /** Every account that has code, by address. */
  Contracts: {
    request: message(name("ContractsRequest"), { pagination: optional(1, pageRequestWire) }),
    response: message(name("ContractsResponse"), {
      contracts: repeated(
        1,
        message(name("Contract"), { address: bytes(1), codeHash: bytes(2), codeSize: uint32(3) }),
      ),
      pagination: optional(2, pageResponseWire),
    }),
  },
  Storage: {
    request: message(name("StorageRequest"), { address: bytes(1), slot: bytes(2) }),
    response: message(name("StorageResponse"), { value: bytes(1) }),
  },
  Call: {
    request: callWire,
    response: message(name("CallResponse"), {
      returned: bytes(1),
      gasUsed: uint64(2),
      error: string(3),
    }),
  },
  Estimate: {
    request: callWire,
    response: message(name("EstimateResponse"), {
      gas: uint64(1),
      returned: bytes(2),
      error: string(3),
    }),
  },
  Header: {
    request: message(name("HeaderRequest"), { height: uint64(1) }),
    response: message(name("HeaderResponse"), { rlp: bytes(1) }),
  },
  Params: {
    request: message(name("ParamsRequest"), {}),
    response: message(name("ParamsResponse"), {
      chainId: uint64(1),
      blockGas: uint64(2),
      params: embedded(3, paramsWire),
    }),
  },
};

export function queryPath(method: keyof typeof queryWires): string {
  return `/${name("Query")}/${method}`;
}

/** The result that a block stores for an Ethereum transaction. */
export const ethereumResultWire = message(name("EthereumResult"), {
  hash: bytes(1),
  type: uint32(2),
  gasUsed: uint64(3),
  /** On creation: the contract's address. */
  contract: bytes(4),
  logs: repeated(5, logWire),
  returned: bytes(6),
  /** In geth's words; empty on success. */
  error: string(7),
  /** Paid for each unit of gas. */
  price: string(8),
  sender: bytes(9),
});
export type EthereumResult = MessageValue<typeof ethereumResultWire>;
