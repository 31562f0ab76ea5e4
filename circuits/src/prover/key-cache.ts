/**
 * A content-addressed cache of compiled circuits and proving keys. Writes are atomic and hashes are
 * checked on use, so processes can share it and a damaged file counts as missing.
 */
import { createHash, randomUUID } from "node:crypto";
import { constants, createReadStream } from "node:fs";
import { access, mkdir, open, readdir, readFile, rename, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { withLock } from "./build-lock.ts";

export interface CachedFile {
  readonly path: string;
  /** SHA-256 in hex. */
  readonly hash: string;
}

type Chunks = Iterable<Uint8Array> | AsyncIterable<Uint8Array>;
type Extension = "r1cs" | "sym" | "wasm" | "zkey";

/** A file whose writer has been idle for this long is abandoned. */
const abandonedMs = 600_000;

export class KeyCache {
  readonly #folders: readonly string[];
  readonly #label: string;

  /**
   * All folders are searched; new files go to the first that can be written.
   * @param label only files whose label begins with it are found
   */
  constructor(folders: readonly string[], label = "") {
    this.#label = label;
    this.#folders = folders;
  }

  async find(extension: Extension, hash: string | undefined): Promise<CachedFile | undefined> {
    if (hash === undefined) return undefined;
    for (const path of await this.#pathsEnding(`-${hash.slice(0, 16)}.${extension}`)) {
      if ((await hashOfFile(path).catch(ifUnreadable)) === hash) return { path, hash };
    }
    return undefined;
  }

  /** `check` receives the hash; if it throws, nothing is stored. */
  async store(
    chunks: Chunks,
    as: {
      readonly label: string;
      readonly extension: Extension;
      readonly check: (hash: string) => void;
    },
  ): Promise<CachedFile> {
    return this.#write(chunks, (hash) => {
      as.check(hash);
      return `${as.label}-${hash.slice(0, 16)}.${as.extension}`;
    });
  }

  /** The recorded hash of a build's output, for circuits that no manifest lists. */
  async recall(name: string): Promise<string | undefined> {
    const [path] = await this.#pathsEnding(`${name}.sha256`);
    return path === undefined ? undefined : readFile(path, "utf8").catch(ifUnreadable);
  }

  async remember(name: string, hash: string): Promise<void> {
    await this.#write([Buffer.from(hash)], () => `${name}.sha256`);
  }

  /** Builds what `find` does not find, unless another process is already doing so. */
  async findOrBuild<Value>(
    name: string,
    steps: {
      readonly find: () => Promise<Value | undefined>;
      readonly build: () => Promise<Value>;
      readonly onWait: () => void;
    },
  ): Promise<Value> {
    const found = await steps.find();
    if (found !== undefined) return found;
    const folder = await this.#writable();
    for (const path of await this.#pathsEnding(".part")) {
      const { mtimeMs = Infinity } = (await stat(path).catch(ifUnreadable)) ?? {};
      if (Date.now() - mtimeMs > abandonedMs) await rm(path).catch(ifUnreadable);
    }
    const work = async (): Promise<Value> => (await steps.find()) ?? steps.build();
    return withLock(join(folder, `${name}.lock`), { work, onWait: steps.onWait });
  }

  async #write(chunks: Chunks, nameOf: (hash: string) => string): Promise<CachedFile> {
    const folder = await this.#writable();
    const unfinished = join(folder, `${randomUUID()}.part`);
    const hasher = createHash("sha256");
    const file = await open(unfinished, "wx");
    try {
      for await (const chunk of chunks) {
        hasher.update(chunk);
        await file.writeFile(chunk);
      }
      await file.close();
      const hash = hasher.digest("hex");
      const path = join(folder, nameOf(hash));
      await rename(unfinished, path);
      return { path, hash };
    } finally {
      await file.close();
      await rm(unfinished, { force: true });
    }
  }

  async #writable(): Promise<string> {
    const errors: unknown[] = [];
    for (const folder of this.#folders) {
      try {
        await mkdir(folder, { recursive: true, mode: 0o700 });
        await access(folder, constants.W_OK);
        return folder;
      } catch (error) {
        errors.push(error);
      }
    }
    throw errors[0];
  }

  async #pathsEnding(end: string): Promise<readonly string[]> {
    const paths: string[] = [];
    for (const folder of this.#folders) {
      const names = (await readdir(folder).catch(ifUnreadable)) ?? [];
      const fitting = names.filter((name) => name.startsWith(this.#label) && name.endsWith(end));
      paths.push(...fitting.map((name) => join(folder, name)));
    }
    return paths;
  }
}

export async function hashOfFile(path: string): Promise<string> {
  const hasher = createHash("sha256");
  for await (const chunk of createReadStream(path, { highWaterMark: 1 << 20 })) {
    hasher.update(chunk);
  }
  return hasher.digest("hex");
}

export function isFromSystem(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && "syscall" in error;
}

function ifUnreadable(error: unknown): undefined {
  if (isFromSystem(error)) return undefined;
  throw error;
}
