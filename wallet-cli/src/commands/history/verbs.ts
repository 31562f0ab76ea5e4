import { withKey } from "../data/with-key.ts";
import { later } from "../later.ts";

export const enableLog = later(async () => (await import("./logs.ts")).enableLog);
export const listLogs = later(async () => (await import("./logs.ts")).listLogs);
export const showChanges = later(async () => (await import("./changes.ts")).showChanges);
export const proveKey = later(async () => (await import("./prove.ts")).proveKey);
export const auditLog = later(async () => (await import("./audit.ts")).auditLog);
export const eraseKey = later(async () => (await import("./erase.ts")).eraseKey);
export const verifyProofFile = later(async () => (await import("./verify.ts")).verifyProofFile);
export const declareBreak = later(async () => withKey((await import("./break.ts")).declareBreak));
