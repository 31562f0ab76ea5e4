/** This node's identity work: solved in the background, and kept on disk for the next start. */
import { bigEndian, fromBigEndian } from "@pyralog/chain/base";
import { solveWork, workBits } from "@pyralog/chain/stamps";
import { PortError, type Disk, type Log, type Timers } from "#ports";

const path = "identity-work";

interface Parts {
  readonly subject: string;
  readonly disk: Disk;
  readonly timers: Timers;
  readonly log: Log;
}

/** Returns a nonce with at least `bits`, or undefined once it is no longer wanted. */
export async function ownWork(
  parts: Parts,
  { bits, isWanted }: { readonly bits: number; readonly isWanted: () => boolean },
): Promise<bigint | undefined> {
  const { subject, disk, timers, log } = parts;
  const warn = (error: unknown): undefined => {
    if (!(error instanceof PortError)) throw error;
    log.write("warn", "identity work not read or saved", { err: error });
  };
  const saved = await disk.read(path).catch(warn);
  const known = saved?.length === 8 ? fromBigEndian(saved) : undefined;
  if (known !== undefined && workBits(subject, known) >= bits) return known;
  log.write("info", "solving identity work for discovery", { bits });
  const search = solveWork(subject, bits);
  while (isWanted()) {
    const step = search.next();
    if (step.done === true) {
      await disk.replace(path, bigEndian(step.value, 8)).catch(warn);
      log.write("info", "identity work solved", { bits });
      return step.value;
    }
    await timers.pause();
  }
  return undefined;
}
