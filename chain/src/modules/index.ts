/** The core modules. Each has a folder with the same files. */
export {
  anchorLimits,
  anchorWires,
  breakReasonFault,
  createAnchorsModule,
  isDeclaredLost,
  lostHead,
  sizeKeptOf,
} from "./anchors/index.ts";
export { accountKeeper, createAuthModule } from "./auth/index.ts";
export {
  blockBytesCarried,
  consensusKeeper,
  consensusParamsKey,
  createConsensusModule,
  isCarried,
  startableParams,
} from "./consensus/index.ts";
export {
  acrossWires,
  bindingOf,
  createAcrossModule,
  idsPayingShielded,
  openPart,
  openReads,
  readHeightEvents,
  sealPart,
  sealReads,
  type AcrossServices,
  type HeightEvents,
  type PoolKeeper,
} from "./cross-cluster/index.ts";
export { createNetworkModule, identityKeeper } from "./network/index.ts";
export {
  createStorageModule,
  type FinalityLag,
  dealOutageSeconds,
  dealStatusName,
  dealUrlFault,
  hasDealEnded,
  storageKeys,
  storageLimits,
  storagePrefix,
  storageReplica,
  storageWires,
} from "./storage/index.ts";
export { createUpgradeModule, upgradeKeeper, upgradeWires } from "./upgrade/index.ts";
