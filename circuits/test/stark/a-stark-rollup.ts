/** Users and batches of a STARK rollup. Proofs are made in this process. */
import { concatBytes } from "@pyralog/chain/base";
import {
  AccountTree,
  applyRequest,
  buildStarkBatch,
  signIntent,
  starkKeysFromSecret,
  verifyStarkIntent,
  type Action,
  type Request,
  type StarkBatch,
  type StarkInput,
  type StarkKeys,
  type VerifiedIntent,
} from "#accounts";
import { buildTrace, proveTrace } from "#stark";
import { domain, valueOf } from "../accounts/a-rollup.ts";

export interface StarkUser {
  readonly owner: Uint8Array;
  readonly keys: StarkKeys;
}

type Terms = Action & { readonly nonce?: bigint; readonly fee?: bigint; readonly domain?: bigint };

export const [ann, ben, cat] = [aStarkUser(0), aStarkUser(1), aStarkUser(2)];

function aStarkUser(seed: number): StarkUser {
  const keys = starkKeysFromSecret(new Uint8Array(32).fill(seed));
  return { owner: new Uint8Array(20).fill(seed), keys };
}

export function aStarkDeposit({ owner, keys }: StarkUser, amount: bigint): Request {
  return { kind: "deposit", owner, amount, keyHash: keys.keyHash };
}

export function aStarkIntent({ owner, keys }: StarkUser, terms: Terms): VerifiedIntent {
  const { domain: own = domain, ...rest } = terms;
  const signed = signIntent({ owner, nonce: 0n, fee: 0n, ...rest }, { keys, domain: own });
  return valueOf(verifyStarkIntent(signed, own));
}

export function aStarkTree(requests: readonly Request[]): AccountTree {
  return requests.reduce(
    (tree, request) => valueOf(applyRequest(tree, request)).tree,
    AccountTree.empty("stark"),
  );
}

export function aStarkBatch(tree: AccountTree, requests: readonly Request[]): StarkBatch {
  const context = { domain, number: 1n, beneficiary: new Uint8Array(20).fill(9) };
  return valueOf(buildStarkBatch(tree, { ...context, requests, size: requests.length }));
}

/** The worst case of its size: each transfer has two accounts that no other one uses. */
export function aBatchOfTransfers(count: number): StarkBatch {
  const pairs = Array.from({ length: count }, (_, at) => {
    const ownerOf = (side: number) =>
      Uint8Array.from({ length: 20 }, (__, n) => (n === 0 ? side : at));
    return [
      { ...ann, owner: ownerOf(0) },
      { ...ben, owner: ownerOf(1) },
    ] as const;
  });
  const tree = aStarkTree(pairs.flat().map((user) => aStarkDeposit(user, 10n ** 20n)));
  const terms = { kind: "transfer", amount: 10n ** 18n, fee: 10n ** 15n } as const;
  const transfers = pairs.map(([from, to]) =>
    aStarkIntent(from, { ...terms, recipient: to.owner }),
  );
  return aStarkBatch(tree, transfers);
}

export function proofOf({ statement, witness, prefix }: StarkInput): Uint8Array {
  return concatBytes([prefix, proveTrace(statement, buildTrace(statement, witness))]);
}
