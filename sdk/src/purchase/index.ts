/**
 * A cross-cluster transaction that pays from the shielded pool. It is planned first, so that it can
 * be previewed and priced before anything is proved. Slow to load: import it on demand.
 */
export { decoyOf, planPurchase, provePurchase, readerOf, type Purchase } from "./purchase.ts";
