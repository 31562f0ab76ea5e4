/**
 * A cluster whose data lives in an external etcd: the client with failover, and IDs reserved
 * there.
 */
export { EtcdError, type EtcdErrorCode } from "./etcd-error.ts";
export { externalEtcdLimits } from "./limits.ts";
export { openExternal } from "./open-external.ts";
