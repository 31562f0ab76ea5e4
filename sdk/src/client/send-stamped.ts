/** Repeats a request with a proof-of-work stamp where the node demands one. */
import {
  demandFromJson,
  solveStamp,
  stampBitsMax,
  stampHeader,
  stampStatus,
  type Search,
  type StampedRequest,
} from "@pyralog/chain/stamps";
import { ClientError } from "./client-error.ts";

const stampsPerRequestMax = 3;
const busyMsMax = 30;

/**
 * Returns the first response that demands no stamp, or the last one that does. @throws ClientError
 * `STAMP_TOO_HARD`
 */
export async function sendStamped(
  send: (headers: Readonly<Record<string, string>>) => Promise<Response>,
  request: StampedRequest & { readonly bitsMax?: number | undefined },
): Promise<Response> {
  const { bitsMax = stampBitsMax } = request;
  let response = await send({});
  for (let count = 0; count < stampsPerRequestMax && response.status === stampStatus; count++) {
    const refusal = response.clone().json();
    const demand = demandFromJson(await refusal.catch(() => undefined));
    if (demand === undefined) break;
    if (demand.bits > bitsMax) throw tooHard({ bits: demand.bits, bitsMax });
    response = await send({ [stampHeader]: await runSearch(solveStamp(demand, request)) });
  }
  return response;
}

/** Runs a search in slices, so that signals, timers and a page's input are still handled. */
export async function runSearch<Value>(
  search: Search<Value>,
  progress?: (attempts: number) => void,
): Promise<Value> {
  let pausedMs = performance.now();
  for (;;) {
    const step = search.next();
    if (step.done === true) return step.value;
    if (performance.now() - pausedMs < busyMsMax) continue;
    progress?.(step.value);
    await new Promise((resolve) => setTimeout(resolve, 0));
    pausedMs = performance.now();
  }
}

function tooHard(facts: { readonly bits: number; readonly bitsMax: number }): ClientError {
  const message =
    `the node demands a stamp of ${facts.bits} bits, and this client solves at most ` +
    `${facts.bitsMax}; try again later, or use another node`;
  return new ClientError({ code: "STAMP_TOO_HARD", message, facts });
}
