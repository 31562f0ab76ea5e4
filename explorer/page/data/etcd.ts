/** The cluster's etcd API as JSON, with the visitor's own token. Keys and values are base64. */
import { signal } from "@preact/signals";
import { base64FromBytes, bytesFromBase64 } from "@pyralog/chain/base";
import { fetchJson, HttpError, post, request, sleep } from "../site.ts";
import { listPage, rangeOf, type Entry, type Listing } from "./folders.ts";

export interface Change {
  readonly type?: "DELETE";
  readonly kv: Entry;
}

export interface SqlAnswer {
  readonly columns: readonly { readonly name: string; readonly type: string }[];
  /** Each row is a JSON array. */
  readonly rows?: readonly string[];
  readonly revisions?: readonly { readonly shard: string; readonly revision: string }[];
  readonly warnings?: readonly string[];
}

/** The token is kept in memory only, and the password not at all. */
export const session = signal<{ readonly user: string; readonly token: string } | undefined>(
  undefined,
);
export const needsSignIn = signal(false);

function asVisitor(body: unknown): RequestInit {
  return post(body, session.value === undefined ? {} : { authorization: session.value.token });
}

export async function ask<Value>(route: string, body: unknown): Promise<Value> {
  try {
    // The node ends a query at its own deadline.
    const patience = route === "sql/query" ? { signal: null } : {};
    return await fetchJson<Value>(`api/data/${route}`, { ...asVisitor(body), ...patience });
  } catch (error) {
    if (!(error instanceof HttpError)) throw error;
    if (
      error.status === 401 ||
      /user name is empty|revision of auth store is old/.test(error.message)
    )
      signOut();
    throw new Error(error.message.replace(/^etcdserver: /, ""), { cause: error });
  }
}

export async function signIn(user: string, password: string): Promise<void> {
  const { token } = await ask<{ token: string }>("auth/authenticate", { name: user, password });
  session.value = { user, token };
  needsSignIn.value = false;
}

export function signOut(): void {
  session.value = undefined;
  needsSignIn.value = true;
}

export function query(text: string, revisions: SqlAnswer["revisions"]): Promise<SqlAnswer> {
  return ask("sql/query", { query: text, revisions });
}

export function encode(text: string): string {
  return base64FromBytes(new TextEncoder().encode(text));
}

/** Undefined for bytes that a text field would not give back unchanged. */
export function decode(base64 = ""): string | undefined {
  try {
    const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(
      bytesFromBase64(base64),
    );
    return /[^\P{Cc}\n\t]/u.test(text) ? undefined : text;
  } catch {
    return undefined;
  }
}

export async function fetchPage(prefix: string, from: string | undefined): Promise<Listing> {
  try {
    return await listPage((range) => ask("kv/range", range), { prefix: encode(prefix), from });
  } catch (error) {
    if (!(error instanceof Error) || error.message !== "permission denied") throw error;
    throw new Error("Permission denied. Enter a prefix that your user may read.", { cause: error });
  }
}

/** Writes, or without a value deletes, only if the key is still as the visitor saw it. */
export async function write(seen: Entry, value: string | undefined): Promise<void> {
  const { key, mod_revision, lease } = seen;
  const operation =
    value === undefined
      ? { request_delete_range: { key } }
      : { request_put: { key, value, ignore_lease: lease !== undefined } };
  const compare = [{ key, target: "MOD", result: "EQUAL", mod_revision }];
  const { succeeded } = await ask<{ succeeded?: boolean }>("kv/txn", {
    compare,
    success: [operation],
  });
  if (succeeded === true) return;
  throw new Error(
    mod_revision === "0"
      ? "This key exists already. Open it from the list to change it."
      : "Someone has changed this key since you opened it. Nothing was written. Open it again.",
  );
}

/** Reports changes until aborted. Each (re)opening of the watch reports an empty list. */
export async function watch(
  prefix: string,
  { signal: stop, changed }: { signal: AbortSignal; changed: (changes: readonly Change[]) => void },
): Promise<void> {
  while (!stop.aborted) {
    const opened = request("api/data/watch", {
      ...asVisitor({ create_request: rangeOf(encode(prefix)) }),
      signal: stop,
    });
    // The list's own request reports what is wrong.
    await opened.then((response) => readLines(response, changed)).catch(() => undefined);
    await sleep(2_000);
  }
}

async function readLines(
  { body }: Response,
  changed: (changes: readonly Change[]) => void,
): Promise<void> {
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  for (let read = await reader?.read(); read?.done === false; read = await reader?.read()) {
    const lines = (rest + read.value).split("\n");
    rest = lines.pop() ?? "";
    const results = lines
      .filter((line) => line !== "")
      .map((line) => JSON.parse(line).result ?? { canceled: true });
    if (results.some((result) => result.canceled === true)) return reader?.cancel();
    if (results.length > 0) changed(results.flatMap((result) => result.events ?? []));
    // A flood of writes must leave the page time to draw.
    await sleep(20);
  }
}
