import { statfsSync } from "node:fs";
import { NetworkError } from "./network-error.ts";

/** What a node's tables and logs reserve while it runs, and give back when it ends. */
const nodeBytes = 192 * 1024 * 1024;

/** Whether so many nodes, none of which runs, would have no room. */
export function isDiskFull(home: string, nodes: number): boolean {
  const { bavail, bsize } = statfsSync(home);
  return bavail * bsize < nodes * nodeBytes;
}

export function diskFull(home: string, cause?: unknown): NetworkError {
  return new NetworkError({
    code: "DISK_FULL",
    message:
      `the disk under ${home} is full; make room and start the network again: ` +
      "it goes on where it stopped",
    cause,
  });
}

const fullCodes: ReadonlySet<unknown> = new Set(["ENOSPC", "EDQUOT"]);

/** What the system says of a full disk, in words that help; every other error stays as it is. */
export function explainDisk(error: unknown, home: string): unknown {
  const isFull = error instanceof Error && "code" in error && fullCodes.has(error.code);
  return isFull ? diskFull(home, error) : error;
}
