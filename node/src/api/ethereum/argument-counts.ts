/** How many arguments each method takes at most. A method that is not listed takes none. */
const methodsByCount: readonly (readonly [number, readonly string[]])[] = [
  [
    1,
    [
      "eth_getBlockReceipts",
      "eth_getBlockTransactionCountByHash",
      "eth_getBlockTransactionCountByNumber",
      "eth_getFilterChanges",
      "eth_getFilterLogs",
      "eth_getLogs",
      "eth_getTransactionByHash",
      "eth_getTransactionReceipt",
      "eth_newFilter",
      "eth_newPendingTransactionFilter",
      "eth_sendRawTransaction",
      "eth_uninstallFilter",
      "eth_unsubscribe",
      "txpool_contentFrom",
      "web3_sha3",
    ],
  ],
  [
    2,
    [
      "eth_getBalance",
      "eth_getBlockByHash",
      "eth_getBlockByNumber",
      "eth_getCode",
      "eth_getTransactionByBlockHashAndIndex",
      "eth_getTransactionByBlockNumberAndIndex",
      "eth_getTransactionCount",
      "eth_sendRawTransactionSync",
      "eth_subscribe",
    ],
  ],
  [3, ["eth_feeHistory", "eth_getStorageAt"]],
  [4, ["eth_call", "eth_estimateGas", "eth_fillTransaction"]],
];

export function argumentCountMax(method: string): number {
  return methodsByCount.find(([, methods]) => methods.includes(method))?.[0] ?? 0;
}
