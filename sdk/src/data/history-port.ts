/** The history's calls over gRPC. */
import type { HistoryPort } from "#history-log";
import type { NearestNode } from "./nearest-node.ts";
import type { Connection } from "./on-node.ts";
import { withRetries } from "./retry.ts";

/** A compaction answers when it is done. */
const answerMsMax = 120_000;

export function historyPortOf(connection: Connection): HistoryPort {
  let hasAnswered = false;
  return {
    async call(method, request) {
      const once = () => connection.node.call({ ...method, answerMsMax }, request);
      // A wrong endpoint is reported at once.
      const isRetried = hasAnswered && method.isRepeatable;
      const response = await (isRetried ? withRetries(connection, once) : once());
      hasAnswered = true;
      return response;
    },
  };
}

export function historyPortAt(nearest: NearestNode): HistoryPort {
  return {
    call: (method, request) => nearest.call(method, { request, repeatable: method.isRepeatable }),
  };
}
