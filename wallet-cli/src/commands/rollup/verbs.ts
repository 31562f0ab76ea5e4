/** The subcommands of `pyralog rollup`, each loaded when it is called: Poseidon loads slowly. */
import { later } from "../later.ts";

export const depositToRollup = later(async () => (await import("./deposit.ts")).depositToRollup);
export const exitRollup = later(async () => (await import("./exit.ts")).exitRollup);
export const rebuildRollup = later(async () => (await import("./show.ts")).rebuildRollup);
export const sendInRollup = later(async () => (await import("./pay.ts")).sendInRollup);
export const showRollupBalance = later(async () => (await import("./show.ts")).showRollupBalance);
export const showRollupStatus = later(async () => (await import("./status.ts")).showRollupStatus);
export const withdrawFromRollup = later(async () => (await import("./pay.ts")).withdrawFromRollup);

export const proveTransition = later(
  async () => (await import("./transitions/prove.ts")).proveTransition,
);
export const verifyTransition = later(
  async () => (await import("./transitions/verify.ts")).verifyTransition,
);

export const commitRecords = later(
  async () => (await import("./commitments/commit.ts")).commitRecords,
);
export const listCommitments = later(
  async () => (await import("./commitments/prove.ts")).listCommitments,
);
export const proveRecord = later(async () => (await import("./commitments/prove.ts")).proveRecord);
export const verifyRecord = later(
  async () => (await import("./commitments/verify.ts")).verifyRecord,
);
