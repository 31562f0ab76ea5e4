/** Builds, finds and runs the optional prover in `circuits/native`, a Go program. */
import { execFile } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { dirname, isAbsolute, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { ProverError } from "./prover-error.ts";
import type { ProverSettings } from "./settings.ts";
import type { ProofJob } from "./wasm/wasm-prover.ts";

const sources = fileURLToPath(new URL("../../native", import.meta.url));

/** Returns undefined where the WebAssembly prover is to be used. @throws ProverError */
export function findNativeProver({ prover, cache }: ProverSettings): string | undefined {
  if (prover === "wasm") return undefined;
  const path = isAbsolute(prover) ? prover : builtPath(cache);
  if (existsSync(path)) return path;
  if (prover === "auto") return undefined;
  throw failure(`${path} does not exist. Build it with \`pyralog prover build\``);
}

/** @returns the path of the program. @throws ProverError `NATIVE_PROVER_FAILED` */
export async function buildNativeProver({ cache }: ProverSettings): Promise<string> {
  const path = builtPath(cache);
  const unfinished = `${path}.${randomUUID()}.part`;
  try {
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    const args = ["build", "-trimpath", "-buildvcs=false", "-o", unfinished, "."];
    const env = { ...process.env, CGO_ENABLED: "0", GOWORK: "off" };
    await promisify(execFile)("go", args, { cwd: sources, env });
    await rename(unfinished, path);
    return path;
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    if (existsSync(unfinished)) await rm(unfinished);
    const isGoMissing = error.message.includes("spawn go ENOENT");
    throw failure(isGoMissing ? "install Go from https://go.dev/dl first" : error.message.trim());
  }
}

/** The result is not verified yet. @throws ProverError `NATIVE_PROVER_FAILED` */
export function proveWithNative(program: string, job: ProofJob): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const env = { ...process.env, GOMAXPROCS: String(job.threads) };
    const child = execFile(program, [job.path], { env, encoding: "buffer" }, (error, proof) => {
      if (error === null) resolve(Uint8Array.from(proof));
      else reject(failure(error.message.trim()));
    });
    // The exit status says why the program stopped reading.
    child.stdin?.on("error", () => undefined);
    // Left open: the program ends when it closes, that is, when this process dies.
    child.stdin?.write(job.witness);
  });
}

/** Named by its sources, so that a program of another version is never used. */
export function builtPath(cache: string): string {
  const hash = createHash("sha256");
  const names = readdirSync(sources).filter((name) => /\.(?:go|mod|sum)$/.test(name));
  for (const name of names.toSorted()) hash.update(readFileSync(join(sources, name)));
  const name = `prover-${process.platform}-${process.arch}-${hash.digest("hex").slice(0, 16)}`;
  return join(cache, "native", process.platform === "win32" ? `${name}.exe` : name);
}

function failure(reason: string): ProverError {
  return new ProverError("NATIVE_PROVER_FAILED", { reason });
}
