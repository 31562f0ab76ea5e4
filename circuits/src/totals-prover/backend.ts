/** A process or thread that answers one request at a time, and keeps its last circuit. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { TotalsError } from "#totals";

export interface Backend {
  answer(request: Uint8Array): Promise<Uint8Array>;
  close(): void;
}

export function wasmBackend(module: object): Backend {
  const entry = new URL("./thread.ts", import.meta.url);
  const worker = new Worker(entry, { workerData: module, execArgv: [] });
  return {
    async answer(request) {
      worker.postMessage(request, []);
      const [answer] = await once(worker, "message");
      return answer;
    },
    close: () => void worker.terminate(),
  };
}

/** The program ends when its input closes, so also when this process dies. */
export function nativeBackend(program: string, threads: number): Backend {
  const env = { ...process.env, RAYON_NUM_THREADS: String(threads) };
  const child = spawn(program, [], { env, stdio: ["pipe", "pipe", "inherit"] });
  const ended = new Promise<string>((resolve) => {
    child.on("error", ({ message }) => resolve(message));
    child.on("close", (status, signal) => resolve(signal ?? `exit status ${status}`));
  });
  // `ended` says why the program stopped reading.
  child.stdin.on("error", () => undefined);
  const output: AsyncIterator<Buffer> = child.stdout[Symbol.asyncIterator]();
  return {
    async answer(request) {
      const length = Buffer.alloc(4);
      length.writeUInt32LE(request.length);
      child.stdin.write(Buffer.concat([length, request]));
      let received = Buffer.alloc(0);
      while (received.length < 4 || received.length < 4 + received.readUInt32LE()) {
        const next = await output.next();
        if (next.done === true) throw stopped(await ended);
        received = Buffer.concat([received, next.value]);
      }
      return new Uint8Array(received.subarray(4));
    },
    close: () => void child.stdin.end(),
  };
}

function stopped(how: string): TotalsError {
  return new TotalsError(
    "PROOF_FAILED",
    `the native prover stopped (${how}). It needs 1 GB of free memory; PYRALOG_PROVER=wasm ` +
      "turns it off. Repeat the command to resume",
  );
}
