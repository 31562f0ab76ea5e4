/** The checks that run before every call's method. */
import { Reader } from "@pyralog/chain/codec";
import { authenticate } from "@pyralog/grpc";
import { ClusterError } from "#cluster/mvcc";
import type { ClusterHandler } from "./cluster-handler.ts";
import type { Authentication, Caller, Method, Methods } from "#api/grpc";
import { LeaderWatch } from "./leader-watch.ts";

/** The methods that a learner serves; of reads, only serializable ones. */
const learnerPaths: ReadonlySet<string> = new Set([
  "/etcdserverpb.Maintenance/Status",
  "/pyralog.cluster.v1.Features/Status",
  "/etcdserverpb.KV/Range",
  "/grpc.health.v1.Health/Check",
]);

/** Requests that change nothing, by path. */
const repeatable: Readonly<Record<string, (request: Uint8Array) => boolean>> = {
  "/etcdserverpb.KV/Range": () => true,
  "/etcdserverpb.KV/Txn": (request) => !hasWrite(new Reader(request)),
};

const [successTag, failureTag, putTag, deleteTag, txnTag] = [18, 26, 18, 26, 34];

/** Scans a valid TxnRequest for writes, without the memory of decoding it again. */
function hasWrite(reader: Reader, isOperation = false): boolean {
  while (!reader.atEnd) {
    const tag = reader.tag();
    if (isOperation && (tag === putTag || tag === deleteTag)) return true;
    if (isOperation ? tag === txnTag : tag === successTag || tag === failureTag) {
      const outer = reader.enter();
      if (hasWrite(reader, !isOperation)) return true;
      reader.leave(outer);
    } else reader.skip(tag & 7);
  }
  return false;
}

/** Only a login may be large without a user: passwords have no limit of their own. */
export function authenticationOf(
  users: Pick<ClusterHandler, "isAnonymous" | "requireUser">,
): Authentication {
  return {
    isAnonymous: (caller) => users.isAnonymous(caller),
    admit: async (path, caller) => {
      if (path !== authenticate.path) await users.requireUser(caller);
    },
  };
}

export function guarded(methods: Methods, handler: ClusterHandler): Methods {
  const leaderWatch = new LeaderWatch(handler);
  const entries = Object.entries(methods).map(
    ([path, method]) => [path, checked(method, { path, handler, leaderWatch })] as const,
  );
  return Object.fromEntries(entries);
}

function wantsLeader(caller: Caller): boolean {
  return caller.header("hasleader") === "true";
}

function checked(
  method: Method,
  guard: {
    readonly path: string;
    readonly handler: ClusterHandler;
    readonly leaderWatch: LeaderWatch;
  },
): Method {
  const { path, handler, leaderWatch } = guard;
  const check = (caller: Caller): Promise<void> | undefined => {
    const { outOfService } = handler.backend;
    if (outOfService !== undefined) throw outOfService;
    const { isLearner, leader } = handler.backend.status();
    if (isLearner && !learnerPaths.has(path)) throw new ClusterError("LEARNER_UNSUPPORTED");
    if (leader === 0n && wantsLeader(caller)) throw new ClusterError("NO_LEADER");
    if (handler.renewToken(caller)) return handler.acceptFloor(caller);
    return handler.catchUp(caller).then(() => handler.acceptFloor(caller));
  };
  if (method.kind === "unary") {
    return {
      ...method,
      isRepeatable: repeatable[path],
      answer: async (request, caller) => {
        const barrier = check(caller);
        if (barrier !== undefined) await barrier;
        return await method.answer(request, caller);
      },
    };
  }
  return {
    ...method,
    serve: async (call) => {
      await check(call);
      // A client that only keeps a lease alive uses its token too.
      call.onMessage = () => handler.renewToken(call);
      if (wantsLeader(call)) await leaderWatch.during(call, () => method.serve(call));
      else await method.serve(call);
    },
  };
}
