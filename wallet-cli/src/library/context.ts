/** The context in which the wallet's steps run for a program: no home, no output, no questions. */
import { fileURLToPath } from "node:url";
import type { Rpc } from "#client";
import { Context, refuseSecrets, type GlobalOptions, type Prompter, type Prover } from "#commands";
import { addressFromText, Output } from "#render";

/** There is no such folder. */
const home = fileURLToPath(new URL("no-home", import.meta.url));

/** The wallet's steps ask no question here. */
const nobody: Prompter = {
  confirm: () => Promise.resolve(),
  secret: () => Promise.reject(new Error("there is nobody to ask")),
  close: () => undefined,
};

export function contextOf(
  rpc: Rpc,
  options: {
    readonly memo?: string | undefined;
    readonly cacheDirectory?: string;
    readonly provingKey?: string | undefined;
    readonly prover?: Prover | undefined;
    /** What a person would give on the command line. */
    readonly flags?: GlobalOptions;
  } = {},
): Context {
  const { memo = "", provingKey, flags, ...parts } = options;
  const silent = { write: () => undefined };
  const output = new Output({ json: false, streams: { out: silent, error: silent } });
  return new Context(
    { ...flags, home, memo, provingKey },
    { ...parts, rpc, output, prompter: nobody },
  );
}

/** A text that may be anything: a secret that strayed here is not repeated by an error. */
export async function partyOf(
  context: Context,
  { address, prefix }: { readonly address: string; readonly prefix: string },
): Promise<ReturnType<Context["party"]>> {
  await refuseSecrets(context, { texts: [address], place: "argument" });
  return { address: addressFromText(address, prefix), name: undefined };
}
