/** A disk that something else fills up under a running network. It is mounted: as root, on Linux. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { createRpc, fetchStatus } from "@pyralog/sdk/client";
import { startLocalNetwork } from "../e2e/a-local-network.ts";

/** Room for what one node reserves, and for little more. */
const diskSize = "256m";
const mebibyte = 1024 * 1024;

describe("a local network on a disk that fills up", function () {
  const disk = mkdtempSync(join(tmpdir(), "pyralog-small-"));
  const ballast = join(disk, "ballast");
  const options = { home: join(disk, "net"), clusters: 1 };

  before(function () {
    const mounted = spawnSync("mount", ["-t", "tmpfs", "-o", `size=${diskSize}`, "tmpfs", disk]);
    // Not allowed here, or not on Linux.
    if (mounted.status !== 0) this.skip();
  });

  after(() => {
    spawnSync("umount", [disk]);
    rmSync(disk, { recursive: true, force: true });
  });

  it("says so in one line, ends, and goes on at its height once there is room", async () => {
    const network = await startLocalNetwork(options);
    const height = await heightOf(network.rpc(0));
    const ended = once(network.process, "exit");
    fill(ballast);
    assert.deepEqual(await ended, [1, null]);
    const said = network.said.join("");
    assert.match(said, /the disk under .* is full; make room and start the network again/);
    assert.doesNotMatch(said, /\n\s+at /, "no trace of a stack");

    rmSync(ballast);
    const again = await startLocalNetwork(options);
    assert.ok((await heightOf(again.rpc(0))) >= height);
    await again.stop();
  });
});

async function heightOf(rpc: string): Promise<bigint> {
  const { height } = await fetchStatus(createRpc(rpc));
  return height;
}

function fill(path: string): void {
  const file = openSync(path, "w");
  try {
    for (let size = mebibyte; size >= 1; size = Math.floor(size / 2)) {
      while (wrote(file, size));
    }
  } finally {
    closeSync(file);
  }
}

function wrote(file: number, size: number): boolean {
  try {
    return writeSync(file, new Uint8Array(size)) === size;
  } catch (error) {
    assert.ok(error instanceof Error && "code" in error && error.code === "ENOSPC");
    return false;
  }
}
