/**
 * The key by which other clusters recognise this one. It is replicated, so every member has it and
 * a restore keeps it.
 */
import { ok, type Result } from "@pyralog/chain/base";
import type { Answer, MachineStore } from "#cluster/mvcc";

const name = "identity";

export class ClusterIdentity {
  readonly #store: MachineStore;

  constructor(store: MachineStore) {
    this.#store = store;
  }

  /** An ed25519 seed; undefined until a member has proposed one. */
  get secretKey(): Uint8Array | undefined {
    return this.#store.get(name);
  }

  /** The first proposal wins. */
  apply({ secretKey }: { readonly secretKey: Uint8Array }): Result<Answer, never> {
    if (this.secretKey === undefined) this.#store.set(name, secretKey.slice());
    return ok({ kind: "nothing" });
  }
}
