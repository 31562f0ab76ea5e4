/** The real ports: thin layers over files, RocksDB, libp2p, clock, randomness and log. */
export { certificatesIn } from "./certificates-in.ts";
export {
  createLibp2pWire,
  peerIdFromSecretKey,
  type Libp2pWireOptions,
} from "./create-libp2p-wire.ts";
export { createLog, type LogOptions, type Logs } from "./create-log.ts";
export { createProofChecker } from "./create-proof-checker.ts";
export { FrameError, FrameReader, SendQueue } from "./frames.ts";
export { callRpc } from "./light/call-rpc.ts";
export { fetchStamped } from "./light/fetch-stamped.ts";
export { openLightClient, runLight } from "./light/open-light-client.ts";
export { LinkControl, type LinkConditions } from "./link-control.ts";
export { loadCrypto, loadNoteCipher, type LoadedCrypto } from "./load-crypto.ts";
export { diskBytesUnder, freeBytesUnder } from "./disk-space.ts";
export { openDisk } from "./open-disk.ts";
export { openTable } from "./open-table.ts";
export {
  AddressError,
  listenAddressFrom,
  peerAddressFrom,
  type PeerAddress,
} from "./peer-address.ts";
export { systemClock, systemEntropy, systemTimers } from "./system.ts";
export { memberWireLimits, wireLimitsDefault, type WireLimits } from "./wire-limits.ts";
export { dialScopeOf } from "./federation/dial-scope.ts";
export { peerNetworkLimits } from "./federation/limits.ts";
export { openPeerNetwork } from "./federation/open-peer-network.ts";
export { copyDirectory, removeGradually, writeLargeFile } from "./large-files.ts";
