/** An account's history, and transactions in words. */
export { fetchHistoryCsv, historyCsvHeader, historyCsvRows } from "./csv.ts";
export { decodeEthereumTx, describeTx, isEthereum } from "./describe-tx.ts";
export { fetchHistory, historyLimitMax, historyPages } from "./history.ts";
export type { HistoryEntry, HistoryOptions, HistoryPage } from "./history.ts";
export { valueIn } from "./movements.ts";
export { matchingTxs } from "./search.ts";
export type { Movement, MovementKind } from "./movements.ts";
