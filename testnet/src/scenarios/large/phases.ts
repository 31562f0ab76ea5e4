/** Runs named phases beside a client that puts one key at a time, and keeps the worst figures. */
import { setTimeout as sleep } from "node:timers/promises";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { GrpcError } from "@pyralog/grpc";
import { withClient, type DataMember } from "./data-member.ts";
import { storeMethods } from "./store-methods.ts";

export interface Phase {
  readonly name: string;
  readonly seconds: number;
  /** The longest wait of a put, with its retries, and the 99th percentile. */
  readonly waitMs: number;
  readonly waitMs99: number;
  /** The longest turn of any running member's event loop, in CPU time; zero if under 20 ms. */
  readonly turnMs: number;
  /** The highest resident memory so far: of any member, and of any command. */
  readonly peakBytes: number;
  readonly commandPeakBytes: number;
}

const putEveryMs = 20;

export class Phases {
  readonly done: Phase[] = [];
  readonly #members: readonly DataMember[];
  readonly #say: (line: string) => void;

  constructor(members: readonly DataMember[], say: (line: string) => void) {
    this.#members = members;
    this.#say = say;
  }

  /** Puts go to the first serving member. */
  async run<Value>(
    phase: { readonly name: string; readonly serving: readonly DataMember[] },
    work: () => Promise<Value>,
  ): Promise<Value> {
    const { name, serving } = phase;
    const startMs = Date.now();
    const over = new AbortController();
    const [value, waits] = await Promise.all([
      work().finally(() => over.abort()),
      timePuts(serving[0]?.url ?? "", over.signal),
    ]);
    const turns = serving.flatMap((one) => one.usage().filter(({ atMs }) => atMs > startMs));
    const peakOf = (of: "node" | "commands"): number =>
      this.#members
        .flatMap((one) => one.usage(of))
        .reduce((max, { peakBytes }) => Math.max(max, peakBytes), 0);
    const sorted = waits.toSorted((one, other) => one - other);
    const figures = {
      name,
      seconds: Math.round((Date.now() - startMs) / 1000),
      waitMs: Math.round(sorted.at(-1) ?? 0),
      waitMs99: Math.round(sorted[Math.floor(0.99 * sorted.length)] ?? 0),
      turnMs: turns.reduce((max, { turnMs }) => Math.max(max, turnMs), 0),
      peakBytes: Math.max(peakOf("node"), ...this.#members.map(({ peakBytes }) => peakBytes)),
      commandPeakBytes: peakOf("commands"),
    };
    this.done.push(figures);
    this.#say(textFromPhase(figures));
    return value;
  }
}

function textFromPhase({ name, seconds, waitMs, waitMs99, turnMs, peakBytes }: Phase): string {
  const waits = `longest put ${waitMs} ms (p99 ${waitMs99}), longest turn ${turnMs} ms of CPU`;
  return `${name}: ${seconds} s, ${waits}, peak ${Math.round(peakBytes / 1e6)} MB`;
}

function timePuts(url: string, signal: AbortSignal): Promise<readonly number[]> {
  const put = { ...etcd.putRequestWire.empty(), key: bytesFromText("probe") };
  return withClient(url, async (client) => {
    const waits: number[] = [];
    let sinceMs: number | undefined;
    for (; !signal.aborted; await sleep(putEveryMs)) {
      sinceMs ??= performance.now();
      try {
        await client.call(storeMethods.put, put);
        waits.push(performance.now() - sinceMs);
        sinceMs = undefined;
      } catch (error) {
        if (!(error instanceof GrpcError)) throw error;
      }
    }
    return sinceMs === undefined ? waits : [...waits, performance.now() - sinceMs];
  });
}
