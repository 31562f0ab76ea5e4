/**
 * What was signed and has no known outcome. It is stored before it is sent, so that after a lost
 * connection or a reload the holder sends the same bytes again, which take effect only once.
 */
import { signal } from "@preact/signals";
import { bytesFromBase64 } from "@pyralog/chain/base";
import {
  broadcastTx,
  ClientError,
  txHashOf,
  waitForTx,
  type FoundTx,
  type Rpc,
} from "@pyralog/sdk/client";
import { chain, rpc } from "../chain/head.ts";
import { store, stored } from "../site.ts";

interface Request {
  readonly method: string;
  readonly params: Readonly<Record<string, unknown>>;
}

export interface Unsettled {
  readonly words: string;
  /** Absent if an extension sent it. */
  readonly request?: Request;
  readonly hash?: string;
}

/** This tab's own records, since storage may be blocked. */
const inMemory = signal<Readonly<Record<string, Unsettled | undefined>>>({});
addEventListener("storage", ({ key }) => {
  if (key?.startsWith("pyralog.unsettled.") === true) inMemory.value = {};
});

export function unsettledOf(address: string): Unsettled | undefined {
  return inMemory.value[address] ?? JSON.parse(stored(keyOf(address)) ?? "null") ?? undefined;
}

export function remember(address: string, record: Unsettled | undefined): void {
  store(keyOf(address), record && JSON.stringify(record));
  inMemory.value = { ...inMemory.value, [address]: record };
}

/** Reports each call of `method` before it is made, and again if its answer is lost. */
export function watched(
  node: Rpc,
  watcher: { method: string; onSend: (request: Request) => void; onLost: () => void },
): Rpc {
  return {
    url: node.url,
    call(method, params = {}) {
      if (method !== watcher.method) return node.call(method, params);
      watcher.onSend({ method, params });
      return node.call(method, params).catch((error: unknown) => {
        if (error instanceof ClientError && error.code === "NODE_UNREACHABLE") watcher.onLost();
        throw error;
      });
    },
  };
}

/** Returns undefined while no block holds it, and for a rollup operation. */
export async function findUnsettled({ request, hash }: Unsettled): Promise<FoundTx | undefined> {
  const tx = txOf(request);
  const sought = request === undefined ? hash : tx && txHashOf(tx);
  if (sought === undefined) return undefined;
  return waitForTx(rpc(), { hash: sought, timeoutMs: 0, hasAnswered: false });
}

/** Returns true if that settles it: the sequencer has the operation. */
export async function sendAgain(request: Request): Promise<boolean> {
  const tx = txOf(request);
  await (tx === undefined
    ? rpc().call(request.method, request.params)
    : broadcastTx(rpc(), { tx, mode: "sync" }));
  return tx === undefined;
}

function txOf(request: Request | undefined): Uint8Array | undefined {
  const tx = request?.params["tx"];
  return typeof tx === "string" ? bytesFromBase64(tx) : undefined;
}

function keyOf(address: string): string {
  return `unsettled.${chain().chainId}.${address}`;
}
