/** Runs named phases beside a client that puts one key at a time, and keeps the worst figures. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { defined } from "@pyralog/chain/base";
import type { DataMember } from "./data-member.ts";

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
    const { value, waits } = await besidePuts(serving[0]?.url ?? "", work);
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

/** The client has a process of its own, or the load's garbage collections would count as waits. */
async function besidePuts<Value>(
  url: string,
  work: () => Promise<Value>,
): Promise<{ readonly value: Value; readonly waits: readonly number[] }> {
  const program = fileURLToPath(new URL("timed-puts-process.ts", import.meta.url));
  const args = ["--no-memory-reducer", program, url];
  const putting = promisify(execFile)(process.execPath, args, { maxBuffer: Infinity });
  const { stdin, stdout } = putting.child;
  await Promise.race([putting, once(defined(stdout ?? undefined, "the output is a pipe"), "data")]);
  const [value, printed] = await Promise.all([work().finally(() => stdin?.end()), putting]);
  return { value, waits: printed.stdout.trim().split(" ").map(Number) };
}
