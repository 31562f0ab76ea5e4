/** Drafts, signs and sends a transaction, and waits for its block. */
export {
  assertAffordable,
  assertHolds,
  draftTx,
  feeOf,
  gasFromText,
  priceOf,
  withReserve,
  type DraftedTx,
  type Priced,
} from "./draft-tx.ts";
export { findOperator, operatorAddress } from "./find-operator.ts";
export { accountOf, grantersOf, refuseGranters } from "./granters.ts";
export { hashFromText } from "./hash-from-text.ts";
export { notFinal } from "./not-final.ts";
export { partyText, previewOf } from "./preview.ts";
export { refuseLostRecipient } from "./refuse-recipient.ts";
export { senderOf } from "./sender-of.ts";
export { sendSigned, sendWithRetry, type Sign } from "./send-signed.ts";
export {
  Account,
  type EthereumCall,
  type ExternalSigner,
  type Prepared,
  type Work,
} from "./account.ts";
export {
  assertAccount,
  awaitEthereum,
  awaitSent,
  findByHash,
  prepare,
  publicKeyOf,
  receiptOf,
  transact,
  type Receipt,
  type Sending,
  assertConfirmed,
  type Confirming,
} from "./transact.ts";
