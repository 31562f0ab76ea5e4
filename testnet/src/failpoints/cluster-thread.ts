/** The cluster thread of a failpoint node: it can crash at each log entry from a chain height. */
import { runClusterThread } from "@pyralog/node/commands";
import { openDisk } from "@pyralog/node/io";
import { FailingClusterDisk } from "./failing-cluster-disk.ts";
import { Trap } from "./trap.ts";

const trap = Trap.armedBy(process.env["FAILPOINT"]);
await runClusterThread({
  openDisk: async (root, options) => new FailingClusterDisk(await openDisk(root, options), trap),
});
