/**
 * Puts one key at a time until its standard input ends. Prints an empty line after its first
 * attempt, and the waits in milliseconds at the end.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { GrpcClient, GrpcError } from "@pyralog/grpc";
import { storeMethods } from "./store-methods.ts";

const putEveryMs = 20;
const put = { ...etcd.putRequestWire.empty(), key: bytesFromText("probe") };
const client = new GrpcClient({ url: process.argv[2] ?? "", answerMsMax: 3_600_000 });
const waits: number[] = [];
let sinceMs: number | undefined;
let isFirst = true;

process.stdin.resume();
do {
  sinceMs ??= performance.now();
  try {
    await client.call(storeMethods.put, put);
    waits.push(performance.now() - sinceMs);
    sinceMs = undefined;
  } catch (error) {
    if (!(error instanceof GrpcError)) throw error;
  }
  if (isFirst) process.stdout.write("\n");
  isFirst = false;
  await sleep(putEveryMs);
} while (!process.stdin.readableEnded);
if (sinceMs !== undefined) waits.push(performance.now() - sinceMs);
client.close();
process.stdout.write(waits.join(" "));
