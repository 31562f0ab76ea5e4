/** Storage deals on the chain. `replicas` moves their data. */
export {
  amountText,
  fetchDeal,
  secondsText,
  storagePermission,
  type Deal,
  fetchDeals,
  fetchLeftovers,
  endOf,
  cancelDealAction,
} from "./deals.ts";
