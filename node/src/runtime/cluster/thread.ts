/** The entry of the thread in which a cluster's data lives. */
import { runThread } from "./run-thread.ts";

await runThread();
