/** Keeps the chain's difficulty of identity work where discovery's thread can read it. */
import { membershipWires } from "@pyralog/governance/membership";
import { queryApplication } from "#api/comet";
import type { Log } from "#ports";
import type { ChainAccess } from "#validator/engine";

const everyMs = 5_000;
const query = {
  path: "/pyralog.membership.v1.Query/Params",
  wires: membershipWires.queryWires.Params,
  request: {},
};

/** Returns one number in shared memory. A chain without the module demands no work. */
export function followWorkBits(
  chain: Pick<ChainAccess, "application">,
  run: { readonly closing: (() => Promise<void>)[]; readonly log: Log },
): Int32Array {
  const shared = new Int32Array(new SharedArrayBuffer(4));
  const read = async (): Promise<void> => {
    try {
      const answer = await queryApplication(chain, query);
      if (answer.kind === "ok") Atomics.store(shared, 0, answer.value.params.identityWorkBits);
    } catch (error) {
      run.log.write("debug", "membership parameters not read", { err: error });
    }
  };
  void read();
  const timer = setInterval(() => void read(), everyMs).unref();
  run.closing.unshift(() => Promise.resolve(clearInterval(timer)));
  return shared;
}
