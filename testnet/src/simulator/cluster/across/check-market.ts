/** Checks the pool and the purchases at the end of a run with shielded payments. */
import type { ClusterMember } from "@pyralog/node/cluster/drivers";
import { violation } from "#checkers";
import { checkPool } from "../../shielded/check-pool.ts";
import type { NoteWallet } from "../../shielded/index.ts";
import { readReservations } from "../../shielded/read-pool.ts";
import { valuesIn } from "./accounts.ts";
import type { Buyer } from "./buyer.ts";
import type { RealChain } from "./real-chain.ts";

interface Finished {
  readonly chain: RealChain;
  /** One member of each cluster. */
  readonly members: readonly ClusterMember[];
  readonly seller: NoteWallet;
  readonly buyers: readonly Buyer[];
}

export function checkMarket({ chain, members, seller, buyers }: Finished): void {
  checkPool(chain.application, [seller, ...buyers.map(({ wallet }) => wallet)]);
  const { size: reserved } = readReservations(chain.application);
  if (reserved > 0) throw violation("SUPPLY", { what: "notes stay reserved", reserved });
  let earned = 0n;
  for (const { id, keys, paid, isFair } of buyers.flatMap(({ purchases }) => purchases)) {
    const isCommitted = chain.outcomes.get(id) === true;
    if (isCommitted && !isFair) throw violation("ATOMICITY", { what: "a key is not paid for", id });
    if (isCommitted) earned += paid;
    for (const [cluster, key] of keys) {
      const member = members[cluster];
      if (member !== undefined && valuesIn(member, key).has(key) === isCommitted) continue;
      throw violation("ATOMICITY", {
        what: "an outcome is not followed",
        id,
        cluster,
        isCommitted,
      });
    }
  }
  if (seller.balance === earned) return;
  throw violation("ATOMICITY", { what: "sales and notes differ", earned, notes: seller.balance });
}
