import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { hexFromBytes } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";

export function crateOf(name: string): string {
  return fileURLToPath(new URL(`../../../../circuits/${name}`, import.meta.url));
}

/** Builds a crate's WebAssembly module from nothing, in another folder, and compares the hashes. */
export function rebuildModule(
  name: "stark" | "totals",
  say: (line: string) => void,
): { readonly committed: string; readonly failure: string | undefined } {
  const committed = hashOf(join(crateOf(name), `${name}.wasm`));
  say(`Building circuits/${name}, which takes a few minutes.`);
  const rebuilt = rebuild(crateOf(name));
  say(`committed: ${committed}\nrebuilt:   ${rebuilt ?? "nothing"}`);
  const failure = rebuilt === undefined ? "the crate did not build" : `it builds to ${rebuilt}`;
  return { committed, failure: rebuilt === committed ? undefined : failure };
}

function rebuild(crate: string): string | undefined {
  const folder = mkdtempSync(join(tmpdir(), "pyralog-crate-"));
  try {
    cpSync(crate, folder, { recursive: true });
    const output = join(folder, "rebuilt.wasm");
    const env = { ...process.env, CARGO_TARGET_DIR: "" };
    const built = spawnSync("sh", [join(folder, "build.sh"), output], { env, stdio: "inherit" });
    return built.status === 0 ? hashOf(output) : undefined;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function hashOf(path: string): string {
  return hexFromBytes(sha256(readFileSync(path)));
}
