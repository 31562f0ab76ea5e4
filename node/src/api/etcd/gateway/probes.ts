/** `/health`, `/livez` and `/readyz`, with etcd's checks, parameters and texts. */
import { etcd } from "@pyralog/chain/codec";
import { alarmType, ClusterError } from "#cluster/mvcc";
import { valueOf, type ClusterHandler } from "../cluster-handler.ts";
import type { Reply } from "./reply.ts";

export type Probe = (handler: ClusterHandler, query: URLSearchParams) => Promise<Reply>;

/** Resolves with what is wrong, or with undefined. */
type Check = (handler: ClusterHandler) => Promise<string | undefined> | string | undefined;

const liveChecks: Readonly<Record<string, Check>> = {
  serializable_read: (handler) => readFailure(handler, { serializable: true }),
};
const readyChecks: Readonly<Record<string, Check>> = {
  data_corruption: (handler) =>
    alarmNames(handler).includes("CORRUPT") ? "alarm activated: CORRUPT" : undefined,
  ...liveChecks,
  linearizable_read: (handler) => readFailure(handler, { serializable: false }),
  non_learner: (handler) =>
    handler.backend.status().isLearner ? "not supported for learner" : undefined,
};

export const probes: ReadonlyMap<string, Probe> = new Map([
  ["/health", health],
  ...probesUnder("/livez", liveChecks),
  ...probesUnder("/readyz", readyChecks),
]);

async function health(handler: ClusterHandler, query: URLSearchParams): Promise<Reply> {
  const reason = await healthFailure(handler, query);
  if (reason === undefined) return { status: 200, body: '{"health":"true","reason":""}' };
  return { status: 503, body: `${JSON.stringify({ health: "false", reason })}\n` };
}

async function healthFailure(
  handler: ClusterHandler,
  query: URLSearchParams,
): Promise<string | undefined> {
  const { outOfService } = handler.backend;
  if (outOfService !== undefined) return outOfService.message;
  const alarm = alarmNames(handler).find((name) => !query.has("exclude", name));
  if (alarm !== undefined) return `ALARM ${alarm}`;
  const serializable = query.get("serializable") === "true";
  if (!serializable && handler.backend.status().leader === 0n) return "RAFT NO LEADER";
  const failure = await readFailure(handler, { serializable });
  return failure === undefined ? undefined : `RANGE ERROR:${failure}`;
}

/** Routes `path` to all checks, and `path/NAME` to each single check. */
function probesUnder(path: string, checks: Readonly<Record<string, Check>>): [string, Probe][] {
  const all = Object.entries(checks);
  const alone = all.map((one): [string, Probe] => [`${path}/${one[0]}`, probeOf([one])]);
  return [[path, probeOf(all)], ...alone];
}

function probeOf(checks: readonly (readonly [string, Check])[]): Probe {
  return async (handler, query) => {
    let [lines, hasFailed] = ["", false];
    for (const [name, check] of checks) {
      if (query.has("exclude", name)) continue;
      const failure = await check(handler);
      lines += failure === undefined ? `[+]${name} ok\n` : `[-]${name} failed: ${failure}\n`;
      hasFailed ||= failure !== undefined;
    }
    if (hasFailed) return { status: 503, body: `${lines}\n` };
    return { status: 200, body: query.has("verbose") ? `${lines}ok\n` : "ok\n" };
  };
}

function alarmNames(handler: ClusterHandler): readonly string[] {
  const alarms = handler.alarms();
  return alarms.map(({ alarm }) => (alarm === alarmType.noSpace ? "NOSPACE" : "CORRUPT"));
}

async function readFailure(
  handler: ClusterHandler,
  { serializable }: { readonly serializable: boolean },
): Promise<string | undefined> {
  const range = { ...etcd.rangeRequestWire.empty(), key: Uint8Array.of(0), keysOnly: true };
  try {
    // Without the range, so that background work does not give way to a probe.
    if (!serializable) await handler.readBarrier();
    valueOf(handler.backend.machine.range(range));
    return undefined;
  } catch (error) {
    if (error instanceof ClusterError) return error.message;
    throw error;
  }
}
