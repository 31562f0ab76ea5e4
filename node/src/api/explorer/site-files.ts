/** The page's files. They are read and compressed once, at the first request for any of them. */
import { createReadStream } from "node:fs";
import { readdir, readFile, stat } from "node:fs/promises";
import type { IncomingMessage, ServerResponse } from "node:http";
import { extname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { Refusal } from "./reply.ts";

interface SiteFile {
  readonly type: string;
  readonly plain: Uint8Array;
  readonly gzipped: Uint8Array;
}

const types = new Map([
  [".html", "text/html; charset=utf-8"],
  [".js", "text/javascript; charset=utf-8"],
  [".css", "text/css; charset=utf-8"],
  [".svg", "image/svg+xml"],
  [".wasm", "application/wasm"],
  [".bin", "application/octet-stream"],
]);
/** A failed build is not tried again at once. */
const retryMs = 10_000;

export class SiteFiles {
  readonly #find: () => Promise<string>;
  #files: Promise<ReadonlyMap<string, SiteFile>> | undefined;

  constructor(find: () => Promise<string>) {
    this.#find = find;
  }

  /** @throws Refusal */
  async send(
    request: IncomingMessage,
    to: { path: string; response: ServerResponse },
  ): Promise<void> {
    const path = to.path === "/" ? "/index.html" : to.path;
    const isAsset = path.startsWith("/assets/");
    const file = isAsset || path === "/index.html" ? (await this.#load()).get(path) : undefined;
    if (file === undefined) throw new Refusal(404, "There is no such page.");
    const isGzipped = /\bgzip\b(?!;\s*q=0(?:\.0*)?(?:,|$))/.test(
      request.headers["accept-encoding"] ?? "",
    );
    const body = isGzipped ? file.gzipped : file.plain;
    to.response.writeHead(200, {
      "Content-Type": file.type,
      "Content-Length": body.length,
      // An asset's name holds the hash of its content.
      "Cache-Control": isAsset ? "public, max-age=31536000, immutable" : "no-cache",
      Vary: "Accept-Encoding",
      ...(isGzipped ? { "Content-Encoding": "gzip" } : {}),
    });
    to.response.end(body);
  }

  #load(): Promise<ReadonlyMap<string, SiteFile>> {
    this.#files ??= this.#find()
      .then(readAll)
      .catch(() => {
        setTimeout(() => (this.#files = undefined), retryMs).unref();
        const remedy = "In a clone, `node bin/run.js explorer/build.js` shows the reason.";
        throw new Refusal(503, `The explorer's page is not built. ${remedy}`);
      });
    return this.#files;
  }
}

/** Streamed, since a key has megabytes. The page caches it itself. @throws Refusal */
export async function sendProvingFile(
  response: ServerResponse,
  path: string | undefined,
): Promise<void> {
  if (path === undefined) {
    throw new Refusal(404, "This node lacks the file. Run `pyralog prover export` as its user.");
  }
  response.writeHead(200, {
    "Content-Type": "application/octet-stream",
    "Content-Length": (await stat(path)).size,
    "Cache-Control": "no-store",
  });
  await pipeline(createReadStream(path), response);
}

async function readAll(folder: string): Promise<ReadonlyMap<string, SiteFile>> {
  const files = new Map<string, SiteFile>();
  for (const name of await readdir(folder, { recursive: true })) {
    const type = types.get(extname(name));
    if (type === undefined) continue;
    const plain = await readFile(join(folder, name));
    const gzipped = await promisify(gzip)(plain, { level: 9 });
    files.set(`/${name.replaceAll("\\", "/")}`, { type, plain, gzipped });
  }
  return files;
}
