/** The user of a rollup. The key that signs operations derives from the account's secret key. */
import {
  keysFromSecret,
  starkKeysFromSecret,
  type RollupKeys,
  type StarkKeys,
} from "@pyralog/circuits/accounts";
import type { Chain } from "#client";
import type { StoredKey } from "#keys";
import type { FollowedRollup } from "./followed-rollup.ts";

export interface RollupPerson {
  readonly chain: Chain;
  readonly key: StoredKey;
  readonly secretKey: Uint8Array;
  /** The newest rollup, or that of `--rollup`. */
  readonly rollup: FollowedRollup;
}

/** Each proof system has its own kind of signature. */
export function signingKeysOf({ secretKey, rollup }: RollupPerson): RollupKeys | StarkKeys {
  return (rollup.view.tree.system === "stark" ? starkKeysFromSecret : keysFromSecret)(secretKey);
}
