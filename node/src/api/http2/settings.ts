/** SETTINGS frames (RFC 9113 §6.5): the server's own, and what it needs of the client's. */
import { concatBytes } from "@pyralog/chain/base";
import { ConnectionError, errorCode, uint32At, uint32Bytes, windowBytesMax } from "./frames.ts";
import { http2Limits as limits } from "./limits.ts";

const setting = {
  headerTableSize: 1,
  enablePush: 2,
  initialWindowSize: 4,
  maxFrameSize: 5,
  maxHeaderListSize: 6,
} as const;

export const serverSettings: Uint8Array = concatBytes([
  Uint8Array.of(0, setting.initialWindowSize),
  uint32Bytes(limits.streamWindowBytes),
  Uint8Array.of(0, setting.maxHeaderListSize),
  uint32Bytes(limits.headerBytesMax),
]);

export interface ClientSettings {
  readonly streamWindowBytes: number | undefined;
  readonly setsHeaderTable: boolean;
}

/** @throws ConnectionError */
export function decodeSettings(payload: Uint8Array): ClientSettings {
  let streamWindowBytes: number | undefined;
  let setsHeaderTable = false;
  for (let offset = 0; offset < payload.length; offset += 6) {
    const id = uint32At(payload, offset) >>> 16;
    const value = uint32At(payload, offset + 2);
    check(id, value);
    if (id === setting.initialWindowSize) streamWindowBytes = value;
    if (id === setting.headerTableSize) setsHeaderTable = true;
  }
  return { streamWindowBytes, setsHeaderTable };
}

function check(id: number, value: number): void {
  if (id === setting.initialWindowSize && value > windowBytesMax) {
    throw new ConnectionError(errorCode.flowControl, "initial window too large");
  }
  const isBadFrameSize = id === setting.maxFrameSize && (value < 2 ** 14 || value >= 2 ** 24);
  if (isBadFrameSize || (id === setting.enablePush && value > 1)) {
    throw new ConnectionError(errorCode.protocol, `invalid value of setting ${id}`);
  }
}
