import { accessSync, constants, readFileSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { writeWhole } from "@pyralog/circuits/totals-prover";
import { totalsLimits } from "@pyralog/circuits/totals-wires";
import { usage } from "@pyralog/sdk/context";
import type { Proved } from "@pyralog/sdk/total-proving";

export function readProofFile(path: string): Uint8Array {
  return onFile(`${path} cannot be read`, () => {
    const stat = statSync(path);
    if (stat.isFile() && stat.size <= totalsLimits.fileBytesMax) return readFileSync(path);
    throw usage(`${path} is no proof of a total: it is too large, or not a file`);
  });
}

/** Checked before hours of proving. */
export function assertWritable(path: string): void {
  onFile(`${path} cannot be written`, () => {
    accessSync(dirname(resolve(path)), constants.W_OK);
    if (statSync(path, { throwIfNoEntry: false })?.isFile() === false) {
      throw usage(`${path} is not a file; name one with --output`);
    }
  });
}

/** Only its owner can read a part, which does not hide the amounts. */
export function writeProofFile(path: string, { content, sum }: Proved): void {
  const mode = sum === undefined ? 0o600 : 0o644;
  onFile(`${path} cannot be written`, () => writeWhole(path, { content, mode }));
}

function onFile<Value>(failure: string, work: () => Value): Value {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof Error && "syscall" in error)) throw error;
    throw usage(`${failure}: ${error.message}`);
  }
}
