import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { withProgress } from "./progress.ts";

export async function buildProver(context: Context): Promise<void> {
  const { buildNativeProver, readProverSettings } = await import("@pyralog/circuits/prover");
  const settings = readProverSettings();
  const path = await withProgress(context, (see) => {
    see({ stage: "Building the native prover with Go", done: 0 });
    return buildNativeProver(settings);
  });
  const isUsed = ["auto", "native"].includes(settings.prover);
  const use = isUsed
    ? "Wallets and sequencers of this user now use it; PYRALOG_PROVER=wasm turns it off."
    : `It is not used while PYRALOG_PROVER is ${settings.prover}.`;
  context.output.answer({ json: { path }, text: `Built ${path}\n${use}` });
}

export async function showProver({ output }: Context): Promise<void> {
  const { findNativeProver, readProverSettings } = await import("@pyralog/circuits/prover");
  const settings = readProverSettings();
  const path = findNativeProver(settings);
  const [threads, keys] = [settings.threads, join(settings.cache, "proving-keys")];
  const hint = settings.prover === "auto" ? " (`pyralog prover build` makes a faster one)" : "";
  const prover = path === undefined ? `WebAssembly${hint}` : `native, ${path}`;
  output.answer({
    json: { prover: path === undefined ? "wasm" : "native", path: path ?? null, threads, keys },
    text: `prover   ${prover}\nthreads  ${threads}\nkeys     ${keys}`,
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
