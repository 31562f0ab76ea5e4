/** What the node's chain and the cluster's thread tell each other about two-phase commits. */
import type { Gap, Recalled } from "./machine/gap.ts";
import type { HeightsRead } from "./machine/participant.ts";
import type { DueAnswer } from "./answer-batches.ts";
import type { CrossClusterStatus } from "./in-doubt-reporter.ts";

/** What the cluster is told of the chain. */
export type ChainCall =
  /** From now on it takes part in transactions across clusters, under its operator's address. */
  | { readonly kind: "follow"; readonly cluster: Uint8Array }
  | { readonly kind: "height"; readonly height: bigint }
  | { readonly kind: "heights"; readonly number: number; readonly heights: HeightsRead }
  | {
      readonly kind: "recalled";
      readonly number: number;
      readonly recalled: Recalled | undefined;
    };

/** What the cluster wants of the chain, and what it reports about following it. */
export type ChainRequest =
  | { readonly kind: "read"; readonly number: number; readonly from: bigint }
  | { readonly kind: "recall"; readonly number: number; readonly gap: Gap }
  | { readonly kind: "answer"; readonly answers: readonly DueAnswer[] }
  | { readonly kind: "status"; readonly status: CrossClusterStatus };
