import {
  bool,
  bytes,
  byteStrings,
  createUpdateParamsWire,
  int64,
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

const name = (type: string): string => `pyralog.shielded.v1.${type}`;

export const outputWire = message(name("Output"), { commitment: bytes(1), ciphertext: bytes(2) });

/** Coins of a public account become notes. */
export const depositWire = message(name("MsgDeposit"), {
  depositor: string(1),
  amount: string(2),
  anchor: bytes(3),
  nullifiers: byteStrings(4),
  outputs: repeated(5, outputWire),
  proof: bytes(6),
});

/** Spends notes and creates new ones, optionally paying a public receiver. */
export const transferWire = message(name("MsgTransfer"), {
  /** The address of a throwaway key. */
  sender: string(1),
  receiver: string(2),
  amount: string(3),
  anchor: bytes(4),
  nullifiers: byteStrings(5),
  outputs: repeated(6, outputWire),
  proof: bytes(7),
});

export const paramsWire = message(name("Params"), {
  /** The gas cost of a proof, and the uniform gas limit of every private transaction. */
  gas: uint64(1),
  /** How long a root stays a valid anchor after a newer one replaces it. */
  anchorSeconds: uint64(2),
});
export type Params = MessageValue<typeof paramsWire>;

export const updateParamsWire = createUpdateParamsWire(paramsWire);

/** The record that each accepted message leaves on the chain. */
export const storedTransferWire = message(name("Transfer"), {
  index: uint64(1),
  height: int64(2),
  nullifiers: byteStrings(3),
  outputs: repeated(4, outputWire),
});
export type StoredTransfer = MessageValue<typeof storedTransferWire>;

/** Notes that a pending cross-cluster transaction spends if it commits. */
const reservedWire = message(name("Reserved"), {
  /** The cross-cluster transaction. */
  id: uint64(1),
  nullifiers: byteStrings(2),
});
export type Reserved = MessageValue<typeof reservedWire>;

export const queryWires = {
  Reservations: {
    request: message(name("QueryReservationsRequest"), {
      pagination: optional(1, pageRequestWire),
    }),
    response: message(name("QueryReservationsResponse"), {
      reservations: repeated(1, reservedWire),
      pagination: optional(2, pageResponseWire),
    }),
  },
  Transfers: {
    request: message(name("QueryTransfersRequest"), { from: uint64(1), limit: uint32(2) }),
    response: message(name("QueryTransfersResponse"), {
      transfers: repeated(1, storedTransferWire),
      total: uint64(2),
    }),
  },
  Pool: {
    request: message(name("QueryPoolRequest"), {}),
    response: message(name("QueryPoolResponse"), {
      balance: string(1),
      transfers: uint64(2),
      root: bytes(3),
      /** The hash of the key that checks proofs, in hex. */
      verificationKey: string(4),
      /** The gas limit that every private transaction must use. */
      gas: uint64(5),
      /** The newest root that a transfer may name, and how many transfers it covers. */
      anchor: bytes(6),
      anchorTransfers: uint64(7),
      /** From the key registry; empty on a chain that has none yet. */
      provingKeyHash: string(8),
      provingKeyUrl: string(9),
      developmentKey: bool(10),
      /** How many payments wait for the outcome of a cross-cluster transaction. */
      reservations: uint64(11),
    }),
  },
};
export type Pool = MessageValue<typeof queryWires.Pool.response>;
