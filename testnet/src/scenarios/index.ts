/** Fault scenarios on real validator processes, for tests and soaks. Each throws on failure. */
export { crashAll, type CrashOptions, type CrashReport } from "./crash-all.ts";
export { corruptNode } from "./corrupt-node.ts";
export { corruptOften } from "./corrupt-disk.ts";
export {
  crashAtAll,
  crashAtEach,
  dieAt,
  everyFailpoint,
  failpointsAlone,
  failpointsOfSending,
} from "./crash-at.ts";
export { crashOften } from "./crash-often.ts";
export { crashOne } from "./crash-one.ts";
export { farBehind, type FarBehindReport } from "./far-behind.ts";
export { Fleet, type Dial, type FleetNode, type FleetOptions } from "./fleet.ts";
export { flood, floodGenesis, type FloodReport } from "./flood.ts";
export { History } from "./history.ts";
export { DataMember, refuseTaken, untilServed, withClient } from "./large/data-member.ts";
export { ingestLarge, inTenths, largePut, type Ingest } from "./large/large-load.ts";
export { runLargeStore } from "./large/large-store.ts";
export type { Phase } from "./large/phases.ts";
export { RecordWrites, tinyCache } from "./large/record-writes.ts";
export { storeMethods } from "./large/store-methods.ts";
export { loseLeaders, type LeadersLost } from "./lose-leaders.ts";
export { loseSigners, signerAmong } from "./lose-signers.ts";
export { checkMoney, followMoney, supplyAtGenesis, type Money } from "./money.ts";
export { checkAcknowledged, type Acknowledged } from "./payments.ts";
export { PowerCuts } from "./power-cuts.ts";
export { Ring, type Cut } from "./ring.ts";
export { ScenarioError, type ScenarioErrorCode } from "./scenario-error.ts";
export { Signatures } from "./signatures.ts";
export { assertSilent, signsAfter } from "./signing.ts";
export { TcpGate, type Direction } from "./tcp-gate.ts";
export { isInHistory, previousRelease, unpackRelease } from "./upgrade/earlier-release.ts";
export { rollingUpgrade } from "./upgrade/rolling-upgrade.ts";
export { writeChain, type WrittenBlock } from "./write-chain.ts";
