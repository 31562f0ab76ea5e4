/** Builds and finds the optional native prover, the Rust program in circuits/totals. */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { mkdir, mkdtemp, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { ProverError, type ProverSettings } from "#prover";

const crate = fileURLToPath(new URL("../../totals", import.meta.url));
const suffix = process.platform === "win32" ? ".exe" : "";

/** Returns undefined where WebAssembly is to be used. */
export function findTotalsProver({ prover, cache }: ProverSettings): string | undefined {
  if (prover === "wasm") return undefined;
  const path = builtPath(cache);
  return existsSync(path) ? path : undefined;
}

/** @returns the path of the program. @throws ProverError `NATIVE_PROVER_FAILED` */
export async function buildTotalsProver({ cache }: ProverSettings): Promise<string> {
  const path = builtPath(cache);
  if (existsSync(path)) return path;
  let target: string | undefined;
  try {
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    target = await mkdtemp(`${path}.part-`);
    const args = ["build", "--release", "--locked", "--quiet", "--target-dir", target];
    // The library does not compile with AVX2, which the user's own flags may turn on.
    const env = { ...process.env, CARGO_ENCODED_RUSTFLAGS: "" };
    await promisify(execFile)("cargo", args, { cwd: crate, env });
    await rename(join(target, "release", `pyralog-totals${suffix}`), path);
    return path;
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    const isMissing = error.message.includes("spawn cargo ENOENT");
    throw failure(isMissing ? "install Rust from https://rustup.rs first" : error.message.trim());
  } finally {
    if (target !== undefined) await rm(target, { recursive: true, force: true });
  }
}

/** Named by its sources, so that a program of another version is never used. */
function builtPath(cache: string): string {
  const id = createHash("sha256")
    .update(readFileSync(join(crate, "totals.sha256")))
    .digest("hex");
  const name = `totals-${process.platform}-${process.arch}-${id.slice(0, 16)}`;
  return join(cache, "native", name + suffix);
}

function failure(reason: string): ProverError {
  return new ProverError("NATIVE_PROVER_FAILED", { reason });
}
