import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Config } from "#config";
import { openDisk } from "#io";
import { PortError } from "#ports";
import { explainHold } from "#validator/signer";
import { signHoldOn } from "../validator/ask-signer.ts";
import { findingsOf, type Finding } from "./finding.ts";

/** Warns while signing is held. CometBFT signs by itself, and ignores the hold. */
export async function checkSigning({ chain, paths }: Config): Promise<readonly Finding[]> {
  if (chain.engine === "cometbft" || !existsSync(join(paths.data, "sign-hold"))) return [];
  const { warn } = findingsOf("signing");
  try {
    const { hold } = await signHoldOn(await openDisk(paths.data));
    return hold === undefined ? [] : [warn(`signing is off: ${explainHold(hold)}`)];
  } catch (error) {
    if (!(error instanceof PortError)) throw error;
    return [warn(`cannot tell whether signing is off: ${error.message}`)];
  }
}
