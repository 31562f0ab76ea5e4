/** The server's `explorer.json`, browser storage, and requests to the node's own routes. */
import { computed, signal } from "@preact/signals";
import type { Site } from "@pyralog/explorer/api";
import { sendStamped } from "@pyralog/sdk/client";

export const site = signal<Site>({});
/** Why the latest poll has failed, if it has. */
export const connectionProblem = signal<string | undefined>(undefined);
export const isConnected = computed(() => connectionProblem.value === undefined);
const noAnswer = "The node does not answer.";

export async function fetchJson<Value>(path: string, init: RequestInit = {}): Promise<Value> {
  return (await request(path, { signal: AbortSignal.timeout(15_000), ...init })).json();
}

export class HttpError extends Error {
  status = 0;
}

export async function request(path: string, init: RequestInit): Promise<Response> {
  return accepted(await send(path, init));
}

export async function askFaucet(address: string): Promise<Response> {
  const target = "api/faucet";
  const response = await sendStamped(
    (stamp) => send(target, { ...post({ address }, stamp), signal: AbortSignal.timeout(70_000) }),
    { target, body: JSON.stringify({ address }) },
  );
  return accepted(response);
}

function send(path: string, init: RequestInit): Promise<Response> {
  return fetch(path, init).catch(() => {
    throw new Error(noAnswer);
  });
}

async function accepted(response: Response): Promise<Response> {
  if (response.ok) return response;
  const { status } = response;
  const body = await response.json().catch(() => ({}));
  const message = body.message ?? body.error?.message ?? `The node answers with status ${status}.`;
  throw Object.assign(new HttpError(message), { status });
}

export function post(body: unknown, headers: Record<string, string> = {}): RequestInit {
  const all = { "content-type": "application/json", ...headers };
  return { method: "POST", headers: all, body: JSON.stringify(body) };
}

export function stored(key: string): string | undefined {
  try {
    return localStorage.getItem(`pyralog.${key}`) ?? undefined;
  } catch {
    return undefined;
  }
}

export function store(key: string, value: string | undefined): void {
  try {
    if (value === undefined) localStorage.removeItem(`pyralog.${key}`);
    else localStorage.setItem(`pyralog.${key}`, value);
  } catch {
    // Storage is blocked: the value lasts until the page is closed.
  }
}

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Wallets reject with plain objects. */
export function messageOf(error: unknown): string {
  // The wallet's own text is advice for a terminal.
  if (error instanceof Error && "code" in error && error.code === "NODE_UNREACHABLE")
    return noAnswer;
  const hasMessage = typeof error === "object" && error !== null && "message" in error;
  return String(hasMessage ? error.message : error);
}

/** Runs `step` about once a second while the page is visible, and keeps `isConnected`. */
export async function poll(step: () => Promise<void>): Promise<never> {
  for (let isFirst = true; ; isFirst = false) {
    if (isFirst || !document.hidden) {
      connectionProblem.value = await step().then(() => undefined, messageOf);
    }
    await sleep(1_000);
  }
}
