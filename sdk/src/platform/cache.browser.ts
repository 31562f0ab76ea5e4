/** `cache.ts` for browsers: IndexedDB, in which a path is only a name, and Web Locks. */
interface Request<Value> {
  readonly result: Value;
  readonly error: unknown;
  addEventListener(event: "success" | "error" | "upgradeneeded", listener: () => void): void;
}

interface Store {
  get(key: string): Request<unknown>;
  put(value: Uint8Array, key: string): Request<unknown>;
}

interface Database {
  createObjectStore(name: string): unknown;
  transaction(name: string, mode: "readwrite"): { objectStore(name: string): Store };
  close(): void;
}

declare const indexedDB: { open(name: string): Request<Database> };
declare const navigator: {
  /** Only in a secure context: HTTPS, or this machine. */
  readonly locks?: { request<Value>(name: string, work: () => Promise<Value>): Promise<Value> };
};

const storeName = "cache";
let lastLocked: Promise<unknown> = Promise.resolve();

export function cacheDirectoryOf(given: string | undefined): string {
  return given ?? "";
}

export function isFile(): boolean {
  return false;
}

export async function readCached(path: string): Promise<Uint8Array | undefined> {
  const found = await inStore((store) => store.get(path));
  return found instanceof Uint8Array ? found : undefined;
}

export async function writeCached(path: string, bytes: Uint8Array): Promise<void> {
  await inStore((store) => store.put(bytes, path));
}

/** Among the origin's tabs, or without Web Locks within this page. */
export function withLock<Value>(path: string, work: () => Promise<Value>): Promise<Value> {
  const result = navigator.locks?.request(path, work) ?? lastLocked.then(work);
  lastLocked = Promise.allSettled([result]);
  return result;
}

/** Returns undefined if storage is full or forbidden: the call then works without a cache. */
async function inStore(ask: (store: Store) => Request<unknown>): Promise<unknown> {
  let database: Database | undefined;
  try {
    const opening = indexedDB.open("pyralog");
    opening.addEventListener("upgradeneeded", () => opening.result.createObjectStore(storeName));
    database = await resultOf(opening);
    return await resultOf(ask(database.transaction(storeName, "readwrite").objectStore(storeName)));
  } catch (error) {
    if (error instanceof DOMException) return undefined;
    throw error;
  } finally {
    database?.close();
  }
}

function resultOf<Value>(request: Request<Value>): Promise<Value> {
  return new Promise((resolve, reject) => {
    request.addEventListener("success", () => resolve(request.result));
    request.addEventListener("error", () => reject(request.error));
  });
}
