/** The entry point of the thread that proves in WebAssembly. */
import { parentPort, workerData } from "node:worker_threads";
import { Instance } from "#totals";

const instance = new Instance(workerData);
parentPort?.on("message", (request: Uint8Array) => {
  parentPort?.postMessage(instance.answer(request));
});
