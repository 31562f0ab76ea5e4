/**
 * State sync shares the `sync` stream with block sync, whose field numbers are below 16. Its
 * snapshot and chunk messages follow CometBFT's `tendermint.statesync`.
 */
import type { LoadSnapshotChunkRequest, Snapshot } from "#abci";
import { bytes, message, optional, repeated, uint32, uint64, type MessageValue } from "#codec";
import { attempt, createHeight, type Height } from "#types";
import { stateSyncLimits } from "./limits.ts";

const name = (type: string): string => `pyralog.statesync.v1.${type}`;
const chunkPlace = { height: uint64(1), format: uint32(2), chunk: uint32(3) };

const snapshotWire = message(name("Snapshot"), {
  height: uint64(1),
  format: uint32(2),
  chunks: uint32(3),
  hash: bytes(4),
  metadata: bytes(5),
});

const frameWire = message(name("Message"), {
  snapshotsRequest: optional(16, message(name("SnapshotsRequest"), {})),
  snapshots: optional(17, message(name("Snapshots"), { snapshots: repeated(1, snapshotWire) })),
  chunkRequest: optional(18, message(name("ChunkRequest"), chunkPlace)),
  chunk: optional(19, message(name("Chunk"), { ...chunkPlace, bytes: bytes(4) })),
  historyRequest: optional(20, message(name("HistoryRequest"), { height: uint64(1) })),
  history: optional(21, message(name("History"), { height: uint64(1), page: bytes(2) })),
});

export type StateSyncFrame =
  | { readonly kind: "snapshots-request" }
  | { readonly kind: "snapshots"; readonly snapshots: readonly Snapshot[] }
  | ({ readonly kind: "chunk-request" } & LoadSnapshotChunkRequest)
  /** The bytes are empty if the peer lacks the chunk. */
  | ({ readonly kind: "chunk"; readonly bytes: Uint8Array } & LoadSnapshotChunkRequest)
  /** For the headers from this height downwards. */
  | { readonly kind: "history-request"; readonly height: Height }
  /** The page is empty if the peer lacks the height. */
  | { readonly kind: "history"; readonly height: Height; readonly page: Uint8Array };

/** The tag of a field from 16 on takes two bytes. */
export function isStateSyncFrame(encoded: Uint8Array): boolean {
  return (encoded[0] ?? 0) >= 0x80;
}

export function encodeFrame(frame: StateSyncFrame): Uint8Array {
  const none = frameWire.empty();
  switch (frame.kind) {
    case "snapshots-request":
      return frameWire.encode({ ...none, snapshotsRequest: {} });
    case "snapshots":
      return frameWire.encode({ ...none, snapshots: frame });
    case "chunk-request":
      return frameWire.encode({ ...none, chunkRequest: frame });
    case "chunk":
      return frameWire.encode({ ...none, chunk: frame });
    case "history-request":
      return frameWire.encode({ ...none, historyRequest: frame });
    case "history":
      return frameWire.encode({ ...none, history: frame });
  }
}

/** Returns undefined unless the bytes are exactly one frame. */
export function decodeFrame(encoded: Uint8Array): StateSyncFrame | undefined {
  const rules = { unknown: "reject", itemsMax: stateSyncLimits.snapshotsListedMax } as const;
  const frames = attempt(() => [...framesOf(frameWire.decode(encoded, rules))]);
  return frames.kind === "ok" && frames.value.length === 1 ? frames.value[0] : undefined;
}

function* framesOf(fields: MessageValue<typeof frameWire>): Generator<StateSyncFrame> {
  const { snapshotsRequest, snapshots, chunkRequest, chunk, historyRequest, history } = fields;
  if (snapshotsRequest !== undefined) yield { kind: "snapshots-request" };
  if (snapshots !== undefined) {
    yield { kind: "snapshots", snapshots: snapshots.snapshots.map(withHeight) };
  }
  if (chunkRequest !== undefined) yield { kind: "chunk-request", ...withHeight(chunkRequest) };
  if (chunk !== undefined) yield { kind: "chunk", ...withHeight(chunk) };
  if (historyRequest !== undefined) {
    yield { kind: "history-request", ...withHeight(historyRequest) };
  }
  if (history !== undefined) yield { kind: "history", ...withHeight(history) };
}

function withHeight<Fields extends { readonly height: bigint }>(
  fields: Fields,
): Fields & { readonly height: Height } {
  // The two heights after a snapshot's must exist as well.
  createHeight(fields.height + 2n);
  return { ...fields, height: createHeight(fields.height) };
}
