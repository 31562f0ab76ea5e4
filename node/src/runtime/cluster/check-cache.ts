import { totalmem } from "node:os";
import { ConfigError } from "#config";

/** A member takes up to twice its cache's size, besides what it needs anyway. */
const memoryShare = 1 / 3;

/** A container's limit counts. @throws ConfigError if the node would run out of memory */
export function checkCache(
  cacheBytes: number,
  memoryBytes: number = Math.min(
    ...[totalmem(), process.constrainedMemory()].filter((one) => one > 0),
  ),
): void {
  const bytesMax = Math.floor(memoryBytes * memoryShare);
  if (cacheBytes <= bytesMax) return;
  throw new ConfigError([
    {
      code: "VALUE_INVALID",
      file: "",
      key: "cluster.cache_bytes",
      value: String(cacheBytes),
      problem: `is over a third of the ${memoryBytes} bytes of memory that this node may use`,
      remedy: `write at most ${bytesMax}, or give the node more memory`,
    },
  ]);
}
