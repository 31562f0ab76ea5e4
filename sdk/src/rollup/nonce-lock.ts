/**
 * A lock that serialises commands in one home, from fetching a nonce until the sequencer has the
 * operation. Otherwise two equal payments would merge into one. Re-signing after a conflict is
 * unsafe: a sequencer could execute both signatures.
 */
import { mkdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { hexFromBytes } from "@pyralog/chain/base";

/** An older lock was left by a killed process: a holder makes only two calls, with timeouts. */
const ageMsMax = 60_000;
const pauseMs = 25;

export async function withNonceLock<Value>(
  { directory, owner }: { readonly directory: string; readonly owner: Uint8Array },
  work: () => Promise<Value>,
): Promise<Value> {
  const path = join(directory, "rollup", `${hexFromBytes(owner)}.lock`);
  mkdirSync(join(directory, "rollup"), { recursive: true });
  while (!tryLock(path)) await sleep(pauseMs);
  try {
    return await work();
  } finally {
    rmSync(path, { recursive: true, force: true });
  }
}

function tryLock(path: string): boolean {
  try {
    mkdirSync(path);
    return true;
  } catch (error) {
    if (!(error instanceof Error && "code" in error && error.code === "EEXIST")) throw error;
    const lockedMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Date.now();
    if (Math.abs(Date.now() - lockedMs) > ageMsMax) rmSync(path, { recursive: true, force: true });
    return false;
  }
}
