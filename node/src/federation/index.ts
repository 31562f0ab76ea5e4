/**
 * A cluster among other clusters: its side of transactions that change the data of several, or of
 * none. The chain orders and decides them; here it is decided what a height means for this cluster.
 */
export {
  Federation,
  type FederationEffect,
  type FederationInput,
  type FederationOptions,
  type HeightsRead,
  type OpenedPart,
  type SubmittedPart,
} from "./federation.ts";
export type { Gap, Recalled } from "./gap.ts";
