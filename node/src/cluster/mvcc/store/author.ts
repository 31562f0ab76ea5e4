/** Who makes a write, as the history records it (`HistoryEntry`). */
export interface Author {
  readonly origin: "client" | "lease" | "peer" | "transaction" | "cluster" | "restore";
  readonly source: string;
  readonly user: string;
}

export function authorOf(
  origin: Author["origin"],
  { source = "", user = "" }: Partial<Omit<Author, "origin">> = {},
): Author {
  return { origin, source, user };
}

/** The id is written as etcdctl does. `user` has revoked the lease; empty after an expiry. */
export function leaseAuthor(id: bigint, user = ""): Author {
  return { origin: "lease", source: BigInt.asUintN(64, id).toString(16).padStart(16, "0"), user };
}
