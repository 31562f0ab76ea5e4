/** Fetches a file by its SHA-256, and caches it. Proofs under a forged key could leak secrets. */
import { concatBytes, hexFromBytes } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import { readCached, writeCached } from "#platform";

interface Wanted {
  readonly hash: string;
  /** Tried in order. */
  readonly urls: readonly string[];
  /** Where it is cached. */
  readonly folder: string;
  /** Receives the progress of a download, from 0 to 1. */
  readonly see: (done: number) => void;
}

/** Five times the join-split's key. */
const bytesMax = 64 * 1024 * 1024;
/** A development node builds the key at the first request, and is silent until then. */
const silenceMsMax = 180_000;

/** The cached copy is checked too, so a damaged one is fetched again. */
export async function fetchChecked({ hash, urls, folder, see }: Wanted): Promise<Uint8Array> {
  const path = `${folder}/${hash}`;
  const cached = await readCached(path);
  if (cached !== undefined && (await hashOf(cached)) === hash) return cached;
  const reasons: string[] = [];
  for (const url of urls) {
    const found = await download(url, see).catch(reasonOf);
    if (typeof found !== "string" && (await hashOf(found)) === hash) {
      await writeCached(path, found);
      return found;
    }
    reasons.push(`${url} (${typeof found === "string" ? found : "it has another SHA-256"})`);
  }
  throw new Error(
    `The prover's file cannot be loaded from ${reasons.join(", or ")}. The site's operator ` +
      "provides it with `pyralog prover export`.",
  );
}

async function download(url: string, see: Wanted["see"]): Promise<Uint8Array> {
  const controller = new AbortController();
  const giveUp = (): void => controller.abort(new Error("the server is silent"));
  let silence = setTimeout(giveUp, silenceMsMax);
  try {
    see(0);
    const response = await fetch(url, { signal: controller.signal });
    if (!response.ok) throw new Error(`the server answered ${response.status}`);
    const total = Number(response.headers.get("content-length") ?? Infinity);
    const reader = response.body?.getReader();
    const chunks: Uint8Array[] = [];
    for (let bytes = 0; bytes <= bytesMax;) {
      const chunk: unknown = (await reader?.read())?.value;
      if (!(chunk instanceof Uint8Array)) return concatBytes(chunks);
      chunks.push(chunk);
      see(Math.min((bytes += chunk.length) / total, 1));
      clearTimeout(silence);
      silence = setTimeout(giveUp, silenceMsMax);
    }
    throw new Error("it is larger than any key of private payments");
  } finally {
    clearTimeout(silence);
    controller.abort();
  }
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** WebCrypto hashes without blocking the page, but only a secure context has it. */
async function hashOf(bytes: Uint8Array): Promise<string> {
  if (!("subtle" in crypto)) return hexFromBytes(sha256(bytes));
  return hexFromBytes(new Uint8Array(await crypto.subtle.digest("SHA-256", bytes.slice())));
}
