/** Retries, so that long transfers survive an election, a lost connection or an expired token. */
import { setTimeout as sleep } from "node:timers/promises";
import { ClientError } from "#client";
import { hasStatus, isTokenStale } from "./grpc.ts";
import type { Connection } from "./on-node.ts";

const triesMax = 8;
const pauseStepMs = 500;

/** `work` must be idempotent. Reconnects between attempts. */
export async function withRetries<Value>(
  connection: Connection,
  work: () => Promise<Value>,
): Promise<Value> {
  for (let tries = 1; ; tries++) {
    try {
      if (tries > 1) await connection.reconnect();
      return await work();
    } catch (error) {
      if (tries === triesMax || !isTransient(error)) throw error;
      // An expired token is routine.
      if (!isTokenStale(error)) {
        connection.say?.(`Trying again (attempt ${tries + 1} of ${triesMax}): ${error.message}`);
      }
      if (tries > 1) await sleep((tries - 1) * pauseStepMs);
    }
  }
}

function isTransient(error: unknown): error is ClientError {
  const isLost = error instanceof ClientError && error.code === "NODE_UNREACHABLE";
  const isBusy =
    error instanceof ClientError && /too many requests|has locked a key/.test(error.message);
  return isLost || isBusy || hasStatus(error, "unavailable") || isTokenStale(error);
}
