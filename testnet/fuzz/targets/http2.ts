/**
 * Frames for one HTTP/2 connection whose streams echo, stall or refuse. The output must be whole
 * frames, nothing may follow a stream's end, and every stream must close exactly once.
 */
import assert from "node:assert/strict";
import { bytesFromText, concatBytes } from "@pyralog/chain/base";
import {
  encodeHeaders,
  errorCode,
  Http2Connection,
  type Http2Stream,
} from "@pyralog/node/api/http2";
import type { Target } from "../target.ts";

const preface = bytesFromText("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
const ok = encodeHeaders({ ":status": 200 });
const emptySettings = new Uint8Array(9).fill(4, 3, 4);
const request = [0x83, 0x86, 0x84];

/**
 * An input is a mode and frames with a short header: type, flags, stream and length, a byte each.
 * Most mutations then leave the framing intact. An odd mode sends the bytes as they are.
 */
const seeds = [
  [0, 1, 4, 1, 3, ...request, 0, 1, 1, 2, 7, 7],
  [2, 1, 0, 3, 1, 0x83, 9, 4, 3, 2, 0x86, 0x84, 0, 8, 3, 3, 1, 7, 0, 1, 5, 3, 1, 0x90],
  [4, 1, 44, 5, 9, 0, 0, 0, 0, 1, 9, ...request, 3, 0, 5, 4, 0, 0, 0, 8],
  [
    6,
    4,
    0,
    0,
    6,
    0,
    4,
    0,
    0,
    0,
    1,
    1,
    4,
    1,
    3,
    ...request,
    0,
    0,
    1,
    3,
    1,
    2,
    3,
    8,
    0,
    1,
    4,
    0,
    0,
    0,
    9,
  ],
  [8, 1, 5, 7, 12, 0x3f, 0x20, ...request, 0x5c, 0x81, 0x07, 0xbe, 0x57, 1, 65],
  [
    0,
    6,
    0,
    0,
    8,
    ...new Uint8Array(8),
    7,
    0,
    0,
    8,
    ...new Uint8Array(8),
    2,
    0,
    1,
    5,
    0,
    0,
    0,
    0,
    1,
  ],
  [1, 0, 0, 3, 1, 5, 0, 0, 0, 1, ...request],
];

export function createTarget(): Target {
  return {
    shape: "bytes",
    prefixBytes: 1,
    seeds: seeds.map((seed) => Uint8Array.from(seed)),
    tokens: [request, [0x7f, 0xff, 0xff, 0xff], [0, 2, 0x74, 0x65]].map((bytes) =>
      Uint8Array.from(bytes),
    ),
    run,
  };
}

function run(input: Uint8Array): void {
  const [mode = 0] = input;
  let [opened, closed] = [0, 0];
  const connection = new Http2Connection({
    output: () => undefined,
    stream: (stream) => {
      stream.once("close", () => closed++);
      serve(stream, (mode >> 1) + opened++);
    },
  });
  const body = mode % 2 === 1 ? input.subarray(1) : framesFrom(input.subarray(1));
  const bytes = concatBytes([preface, emptySettings, body]);
  const output: Uint8Array[] = [];
  const step = 5 + (mode >> 3) * 4;
  for (let start = 0; start < bytes.length; start += step) {
    connection.receive(bytes.subarray(start, start + step), start);
    output.push(connection.takeOutput(64));
  }
  connection.abort("the input has ended");
  assert.equal(closed, opened);
  assert.ok(connection.isFinished, "a stream was not forgotten");
  checkOutput(Buffer.concat(output));
}

function serve(stream: Http2Stream, manner: number): void {
  if (manner % 4 === 1) return stream.pause();
  if (manner % 4 === 2) return stream.end(ok);
  stream.respond(ok);
  stream.on("data", (chunk) =>
    manner % 4 === 0 ? stream.write(chunk) : stream.reset(errorCode.cancel),
  );
  stream.once("end", () => stream.end(manner % 8 === 0 ? ok : undefined));
}

function framesFrom(bytes: Uint8Array): Uint8Array {
  const parts: Uint8Array[] = [];
  for (let start = 0; start + 4 <= bytes.length;) {
    const [type = 0, flags = 0, streamId = 0, length = 0] = bytes.subarray(start, start + 4);
    const payload = bytes.subarray(start + 4, start + 4 + length);
    parts.push(Uint8Array.of(0, 0, payload.length, type, flags, 0, 0, 0, streamId), payload);
    start += 4 + length;
  }
  return concatBytes(parts);
}

function checkOutput(bytes: Buffer): void {
  const ended = new Set<number>();
  let start = 0;
  while (start < bytes.length) {
    const [type, flags] = [bytes.readUInt8(start + 3), bytes.readUInt8(start + 4)];
    const streamId = bytes.readUInt32BE(start + 5);
    const isResponse = type <= 1;
    assert.ok(!isResponse || !ended.has(streamId), "a frame follows the end of its stream");
    if (type === 3 || (isResponse && flags % 2 === 1)) ended.add(streamId);
    start += 9 + bytes.readUIntBE(start, 3);
  }
  assert.equal(start, bytes.length);
}
