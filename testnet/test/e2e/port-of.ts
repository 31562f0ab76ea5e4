/**
 * A block of free ports for this test process. The process listens on the block's last port until
 * it ends, so other test processes, also those of another checkout, take a different block.
 */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:net";
import { planNodes } from "../../src/processes/plan.ts";
import { isPortFree } from "../../src/processes/ports.ts";

export const size = 300;
/**
 * Below the ephemeral range, apart from the product's defaults, and above 10,080, the highest port
 * that `fetch` refuses. The gaps hold the REST ports of the blocks before them.
 */
export const blocks = [10_100, 12_700, 15_400].flatMap((zone) =>
  [0, 1, 2, 3].map((index) => zone + index * size),
);

const first = await reserveBlock();

/** A local network starts at offset 0 and takes ten ports a node. */
export function portOf(offset: number): number {
  assert.ok(
    offset >= 0 && offset < size - 1,
    `give an offset below ${size - 1}, such as portOf(0)`,
  );
  return first + offset;
}

async function reserveBlock(): Promise<number> {
  for (const basePort of blocks) {
    const reservation = createServer().listen(basePort + size - 1, "127.0.0.1");
    const [listening] = await Promise.allSettled([once(reservation.unref(), "listening")]);
    if (listening.status === "rejected") continue;
    const own = Array.from({ length: size - 1 }, (_, offset) => basePort + offset);
    const nodes = planNodes({ home: "", clusters: size / 10, basePort });
    const ports = [
      ...own,
      ...nodes.flatMap((one) => [one.restPort, one.grpcPort, one.postgresPort]),
    ];
    if ((await Promise.all(ports.map(isPortFree))).every(Boolean)) return basePort;
    reservation.close();
  }
  return assert.fail("every block of test ports is in use");
}
