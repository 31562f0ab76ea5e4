/** The Web Worker of one proof. It makes no request: the page gives it the files. */
import { proveHere, type WorkerAnswer, type WorkerOrder } from "./prove-here.ts";

declare function addEventListener(
  event: "message",
  listener: (event: { data: WorkerOrder }) => void,
): void;
declare function postMessage(answer: WorkerAnswer): void;

addEventListener("message", ({ data }) => {
  proveHere(data, (done) => postMessage({ kind: "progress", done })).then(
    (proof) => postMessage({ kind: "proved", proof }),
    (error: unknown) => {
      postMessage({
        kind: "failed",
        message: error instanceof Error ? error.message : String(error),
      });
    },
  );
});
