/**
 * What a history costs a put, and its proofs, memory and audit among a million changes.
 * `HISTORY_CHANGES` sets another number. A logged put adds four hashes and 1.2 table entries.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { framed } from "@pyralog/grpc";
import { connectData, type DataClient } from "../../sdk/src/library/data.ts";
import { puts } from "./cluster/loads.ts";
import {
  microsOf,
  onSide,
  pidsOf,
  startSide,
  stopSides,
  untilReady,
  type Side,
} from "./cluster/three-members.ts";
import { median, type Figure } from "./measure.ts";
import { residentMibOf } from "./network/usage.ts";

type Report = (figure: Figure) => void;

const basePort = 24_956;
const changes = Number(process.env["HISTORY_CHANGES"] ?? 1_000_000);
const putsPerRound = Math.min(30_000, changes / 10);
const [rounds, stages, proofs, keys, putsTogether] = [3, 4, 200, 100_000, 100];
/** Small, so that the store's cache is full early and does not pass for growth. */
const settings = { "cluster.cache_bytes": String(16 * 1024 * 1024) };
const value = new Uint8Array(100).fill(0x61);
const keyOf = (change: number): string => `key/r${(change * 7919) % keys}`;

export async function run(report: Report): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "pyralog-bench-"));
  const sides = [basePort, basePort + 100].map((port) => startSide(directory, { port, settings }));
  const [plain = [], logged = []] = sides;
  let data: DataClient | undefined;
  try {
    for (const member of sides.flat()) await untilReady(member);
    const endpoints = logged.map(({ port }) => `127.0.0.1:${port}`);
    data = await connectData({ endpoints, timeoutMs: 60_000 });
    await data.history.enable("key/");
    report(await comparePuts(sides));
    await stopSides([plain]);
    await fill(logged, report);
    await prove(data, report);
    await audit(data, report);
  } finally {
    data?.close();
    await stopSides(sides);
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Both sides take their load at the same time, and so share the machine's noise. */
async function comparePuts(sides: readonly Side[]): Promise<Figure> {
  const measured: (readonly number[])[] = [];
  // The first round warms up the JIT compiler.
  for (let round = 0; round <= rounds; round++) {
    const before = sides.map(microsOf);
    await Promise.all(sides.map((side) => onSide(side, (one) => puts.run(one, putsPerRound))));
    const micros = sides.map((side, at) => (microsOf(side) - (before[at] ?? 0)) / putsPerRound);
    if (round > 0) measured.push(micros);
  }
  const ratios = measured.map(([off = 0, on = 0]) => on / off);
  const [off, on] = [0, 1].map((at) => median(measured.map((one) => one[at] ?? 0)).toFixed(0));
  const each = ratios.map((ratio) => ratio.toFixed(2)).join(", ");
  return {
    figure: "CPU per put, history ÷ none (goal 1.3)",
    value: median(ratios),
    unit: "×",
    compared: `${on} µs with, ${off} µs without; rounds ${each}`,
  };
}

async function fill(side: Side, report: Report): Promise<void> {
  const count = changes / stages / putsTogether;
  const resident: number[] = [];
  for (let stage = 0; stage < stages; stage++) {
    const request = (at: number): Uint8Array => transactionAt((stage * count + at) * putsTogether);
    const calls = { path: "/etcdserverpb.KV/Txn", count, request, inFlight: 8 };
    await onSide(side, (client) => client.callAll(calls));
    resident.push(Math.max(...pidsOf(side).map((pid) => residentMibOf(pid))));
  }
  report({
    figure: `a member's memory after ${changes} changes`,
    value: resident.at(-1) ?? 0,
    unit: "MiB",
    compared: `by quarters ${resident.map((mib) => mib.toFixed(0)).join(", ")}`,
  });
}

function transactionAt(first: number): Uint8Array {
  const success = Array.from({ length: putsTogether }, (_, at) => ({
    ...etcd.requestOpWire.empty(),
    requestPut: { ...etcd.putRequestWire.empty(), key: bytesFromText(keyOf(first + at)), value },
  }));
  return framed(etcd.txnRequestWire.encode({ compare: [], success, failure: [] }));
}

/** Each is of a key's first change, which is far back in the log. */
async function prove({ history }: DataClient, report: Report): Promise<void> {
  const [times, sizes]: [number[], number[]] = [[], []];
  for (let at = 0; at < proofs; at++) {
    const key = keyOf((at * 499) % Math.min(keys, changes));
    let revision = 1;
    for await (const change of history.log(key)) ({ revision } = change);
    const startMs = performance.now();
    const proof = await history.prove(key, { revision });
    times.push(performance.now() - startMs);
    sizes.push(JSON.stringify(proof, undefined, 2).length);
  }
  const compared = `slowest of ${proofs}: ${Math.max(...times).toFixed(1)} ms`;
  report({ figure: "a proof (goal 50)", value: median(times), unit: "ms", compared });
  report({ figure: "its file (goal 4,000)", value: Math.max(...sizes), unit: "bytes" });
}

async function audit({ history }: DataClient, report: Report): Promise<void> {
  const startMs = performance.now();
  const { log, findings } = await history.audit("key/");
  if (findings.length > 0) throw new Error(`the audit failed: ${findings[0]?.message}`);
  const perSecond = (1000 * log.size) / (performance.now() - startMs);
  const compared = `the auditor's memory: ${residentMibOf(process.pid).toFixed(0)} MiB`;
  report({ figure: "audit", value: perSecond, unit: "entries/s", compared });
  report({
    figure: "quota per entry, values of 100 bytes",
    value: log.bytes / log.size,
    unit: "bytes",
  });
}
