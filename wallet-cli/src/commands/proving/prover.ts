import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { withProgress } from "./progress.ts";

const toolchains = { groth16: "Go", totals: "Rust, for some minutes" } as const;

function namesOf(name: string | undefined): readonly (keyof typeof toolchains)[] {
  if (name === undefined) return ["groth16", "totals"];
  if (name === "groth16" || name === "totals") return [name];
  throw usage("the provers are groth16 and totals");
}

/** Without a name it builds each prover that it can, and fails only if it can build none. */
export async function buildProver(context: Context, name: string | undefined): Promise<void> {
  const { buildNativeProver, ProverError, readProverSettings } =
    await import("@pyralog/circuits/prover");
  const { buildTotalsProver } = await import("@pyralog/circuits/totals-prover");
  const settings = readProverSettings();
  const builders = { groth16: buildNativeProver, totals: buildTotalsProver };
  const built = new Map<string, string>();
  const failures = new Map<string, Error>();
  for (const each of namesOf(name)) {
    try {
      const path = await withProgress(context, (see) => {
        see({ stage: `Building the native ${each} prover with ${toolchains[each]}`, done: 0 });
        return builders[each](settings);
      });
      built.set(each, path);
    } catch (error) {
      if (!(error instanceof ProverError) || name !== undefined) throw error;
      failures.set(each, error);
      context.output.say(`warning: no ${each} prover was built. ${error.message}`);
    }
  }
  for (const error of failures.values()) if (built.size === 0) throw error;
  const use = ["auto", "native"].includes(settings.prover)
    ? "Wallets and sequencers of this user now use it; PYRALOG_PROVER=wasm turns it off."
    : `It is not used while PYRALOG_PROVER is ${settings.prover}.`;
  context.output.answer({
    json: { path: built.get("groth16") ?? null, totalsPath: built.get("totals") ?? null },
    text: [...Array.from(built.values(), (path) => `Built ${path}`), use].join("\n"),
  });
}

export async function showProver({ output }: Context): Promise<void> {
  const { findNativeProver, readProverSettings } = await import("@pyralog/circuits/prover");
  const { findTotalsProver } = await import("@pyralog/circuits/totals-prover");
  const settings = readProverSettings();
  const [path, totalsPath] = [findNativeProver(settings), findTotalsProver(settings)];
  const [threads, keys] = [settings.threads, join(settings.cache, "proving-keys")];
  const hint = settings.prover === "auto" ? " (`pyralog prover build` makes a faster one)" : "";
  const textOf = (found: string | undefined): string =>
    found === undefined ? `WebAssembly${hint}` : `native, ${found}`;
  const paths = { path: path ?? null, totalsPath: totalsPath ?? null };
  output.answer({
    json: { prover: path === undefined ? "wasm" : "native", ...paths, threads, keys },
    text:
      `prover   ${textOf(path)}\ntotals   ${textOf(totalsPath)}\n` +
      `threads  ${threads}\nkeys     ${keys}`,
  });
}

/** Writes what a page needs to prove private payments on the node's chain. */
export async function exportProvingFiles(context: Context, folder: string): Promise<void> {
  const { prepareBrowserFiles } = await import("@pyralog/circuits/prover");
  const { openPool, provingKeyOf } = await import("@pyralog/sdk/shield");
  const key = await provingKeyOf(context, await openPool(context));
  if (key === undefined) throw usage("this chain names no proving key before the upgrade `rollup`");
  const files = await withProgress(context, (progress) => prepareBrowserFiles({ key, progress }));
  try {
    mkdirSync(folder, { recursive: true });
    for (const [name, path] of files) copyFileSync(path, join(folder, name));
  } catch (error) {
    throw usage(`${folder} cannot be written: ${String(error)}`);
  }
  const paths = [...files.keys()].map((name) => join(folder, name));
  context.output.answer({ json: { files: paths }, text: paths.join("\n") });
}
