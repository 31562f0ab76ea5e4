/** The one-time proof of work that a network may require of a new cluster. */
import { identityBitsMax, identitySubject, solveWork } from "@pyralog/chain/stamps";
import { fetchClusters, fetchIdentityWorkBits, runSearch } from "@pyralog/sdk/client";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";

interface Identity {
  readonly operator: string;
  readonly chainId: string;
}

const progressEveryMs = 2_000;

/** The nonce for `MsgJoin`; 0 where the network demands no work, or knows the cluster. */
export async function identityWorkFor(context: Context, identity: Identity): Promise<bigint> {
  const bits = await fetchIdentityWorkBits(context.rpc);
  if (bits === 0) return 0n;
  const isKnown = (await fetchClusters(context.rpc)).some(
    ({ operator }) => operator === identity.operator,
  );
  return isKnown ? 0n : solveIdentityWork(context, { ...identity, bits });
}

export async function solveIdentityWork(
  { output }: Context,
  work: Identity & { readonly bits: number },
): Promise<bigint> {
  const { operator: name, chainId, bits } = work;
  if (bits === 0) return 0n;
  if (bits > identityBitsMax) {
    const limit = `no chain demands more than ${identityBitsMax}`;
    throw usage(`${bits} bits of identity work are asked, but ${limit}; check the node or genesis`);
  }
  output.say(`Solving ${bits} bits of identity work: ${2 ** bits} hashes on average.`);
  const startedMs = performance.now();
  let reportedMs = startedMs;
  const search = solveWork(identitySubject({ role: "operator", name, chainId }), bits);
  return runSearch(search, (attempts) => {
    if (performance.now() - reportedMs < progressEveryMs) return;
    reportedMs = performance.now();
    const seconds = (reportedMs - startedMs) / 1000;
    const average = Math.ceil((2 ** bits * seconds) / attempts);
    output.say(`  ${attempts} hashes in ${Math.round(seconds)} s; the average is ${average} s`);
  });
}
