import { bytesFromText, hexFromBytes } from "#base";
import { anchorLimits } from "./limits.ts";
import { refusal } from "./refusals.ts";
import type { ProvedHead } from "./wire.ts";

/** @throws TxError */
export function checkHeads(heads: readonly ProvedHead[]): void {
  const { headsPerMessageMax, pathHashesMax } = anchorLimits;
  if (heads.length === 0 || heads.length > headsPerMessageMax) {
    throw refusal("MESSAGE_INVALID", `a message has 1 to ${headsPerMessageMax} heads`);
  }
  for (const { id, size, root, path } of heads) {
    if ([id, root, ...path].some((hash) => hash.length !== 32)) {
      throw refusal("MESSAGE_INVALID", "ids, roots and the hashes of a path have 32 bytes");
    }
    if (size === 0) throw refusal("MESSAGE_INVALID", "a log has at least one entry");
    if (path.length > pathHashesMax) {
      throw refusal("MESSAGE_INVALID", `a path has at most ${pathHashesMax} hashes`);
    }
  }
  if (new Set(heads.map(({ id }) => hexFromBytes(id))).size < heads.length) {
    throw refusal("MESSAGE_INVALID", "a message has one head of each log");
  }
}

/** Undefined if the text can be a break's reason. */
export function reasonFault(reason: string): string | undefined {
  const { reasonBytesMax } = anchorLimits;
  const bytes = bytesFromText(reason);
  const isLine = bytes.every((byte) => byte >= 0x20) && bytes.some((byte) => byte > 0x20);
  if (isLine && bytes.length <= reasonBytesMax) return undefined;
  return `the reason is one line of 1 to ${reasonBytesMax} bytes`;
}
