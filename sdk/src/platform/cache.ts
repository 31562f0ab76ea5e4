/** What a call keeps for the next one, as files. All of it can be rebuilt from the chain. */
import { randomUUID } from "node:crypto";
import * as fs from "node:fs";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { sleep } from "./common.ts";

/** An older lock was left by a killed process: a holder makes only a few calls, with timeouts. */
const lockMsMax = 60_000;
const pauseMs = 25;

export function cacheDirectoryOf(given: string | undefined): string {
  return resolve(given ?? join(homedir(), ".cache", "pyralog"));
}

export function isFile(path: string): boolean {
  return fs.existsSync(path);
}

export async function readCached(path: string): Promise<Uint8Array | undefined> {
  return isFile(path) ? new Uint8Array(await fs.promises.readFile(path)) : undefined;
}

/** The file appears whole or not at all, and only its owner can read it. */
export async function writeCached(path: string, bytes: Uint8Array): Promise<void> {
  const unfinished = `${path}.${randomUUID()}`;
  await fs.promises.mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await fs.promises.writeFile(unfinished, bytes, { mode: 0o600 });
  await fs.promises.rename(unfinished, path);
}

/** Serialises short work among all processes that name the same path. */
export async function withLock<Value>(path: string, work: () => Promise<Value>): Promise<Value> {
  fs.mkdirSync(dirname(path), { recursive: true });
  while (!tryLock(path)) await sleep(pauseMs);
  try {
    return await work();
  } finally {
    unlock(path);
  }
}

function tryLock(path: string): boolean {
  try {
    fs.mkdirSync(path);
    return true;
  } catch (error) {
    if (!(error instanceof Error && "code" in error && error.code === "EEXIST")) throw error;
    const lockedMs = fs.statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Date.now();
    if (Math.abs(Date.now() - lockedMs) > lockMsMax) unlock(path);
    return false;
  }
}

function unlock(path: string): void {
  fs.rmSync(path, { recursive: true, force: true });
}
