/** Reads that are proved against a trusted block. Slow to load: import it on demand. */
export { provedReads } from "./proved-reads.ts";
export { aminoOf } from "./local-queries.ts";
export { ProvedRpc } from "./proved-rpc.ts";
export { followHead } from "./verified-head.ts";
export { VerifyError } from "./verify-error.ts";
