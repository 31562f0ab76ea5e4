import { withKey } from "../data/with-key.ts";
import { later } from "../later.ts";

export const offerDeal = later(async () => withKey((await import("./replicas.ts")).offerDeal));
export const acceptDeal = later(async () => withKey((await import("./replicas.ts")).acceptDeal));
export const fetchReplica = later(async () =>
  withKey((await import("./replicas.ts")).fetchReplica),
);
export const showDeals = later(async () => (await import("./manage.ts")).showDeals);
export const cancelDeal = later(async () => (await import("./manage.ts")).cancelDeal);
export const cleanDeals = later(async () => (await import("./manage.ts")).cleanDeals);
