/** Writes lines from two threads, tells its parent, and exits or crashes when told to. */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { isMainThread, Worker } from "node:worker_threads";
import { receiveThreadLines, sendThreadLines, unblockStdio } from "#log";

const count = Number(process.env["LINES_EACH"]);
const line = `${"x".repeat(999)}\n`;

if (isMainThread) {
  const stdio = unblockStdio((lines) => `gap ${lines}\n`);
  receiveThreadLines(stdio.stdout);
  // A child that inherits the descriptors puts them back into blocking mode.
  spawnSync(process.execPath, ["--version"], { stdio: ["inherit", "ignore", "inherit"] });
  for (let index = 0; index < count; index++) process.stdout.write(line);
  for (let index = 0; index < count; index++) process.stderr.write(line);
  await once(new Worker(new URL(import.meta.url)), "exit");
  process.on("message", (order) => {
    process.stdout.write("last\n");
    if (order === "crash") throw new Error("unforeseen");
    process.exit(0);
  });
  process.send?.(stdio.droppedLines());
} else {
  const write = sendThreadLines();
  for (let index = 0; index < count; index++) write(line);
}
