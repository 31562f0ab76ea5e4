/**
 * The application side of ABCI: bounded decoding of Cosmos transactions, the ante handler in the
 * SDK's order, atomic message execution on overlays, gas, fees, events, and queries on committed
 * versions. Modules implement `Module` to handle messages, and call each other through the
 * interfaces in `keepers.ts`.
 */
export {
  accountKeyFromAny,
  accountKeyToAny,
  addressOfKey,
  type AccountKey,
  type MultisigKey,
  type SingleKey,
} from "./tx/account-key.ts";
export { Addresses, moduleAddress } from "./module/addresses.ts";
export { aminoJson, aminoNumber, aminoText, type AminoValue } from "./tx/amino-json.ts";
export { TransactionApplication } from "./application.ts";
export { authorityName, requireAuthority } from "./module/authority.ts";
export {
  addAmounts,
  addCoins,
  amountFromText,
  coinsFromMessage,
  someCoinsFromMessage,
  coinsToText,
  coinToMessage,
  coinToText,
  equalCoins,
  isDenom,
  sortCoins,
  type Coin,
  type Coins,
} from "./module/coins.ts";
export {
  decimalFromGenesis,
  decimalFromText,
  decimalFromWire,
  decimalOne,
  decimalToText,
} from "./module/decimals.ts";
export type { Composition } from "./module/upgrades.ts";
export type { NodeOptions } from "./environment.ts";
export { Events } from "./module/events.ts";
export { gasCosts, GasMeter } from "./state/gas.ts";
export { gasPricesFromText, isEnough, requiredFees, type GasPrices } from "./tx/gas-price.ts";
export {
  exportList,
  exportNothing,
  runExport,
  type GenesisExport,
  type StateLeft,
} from "./genesis/genesis-export.ts";
export { accountKeyFromGenesis, accountKeyToGenesis } from "./genesis/genesis-keys.ts";
export { durationFromGenesis, timeFromGenesis } from "./genesis/genesis-times.ts";
export {
  GenesisError,
  GenesisNode,
  type GenesisFault,
  type WholeRange,
} from "./genesis/genesis-node.ts";
export { runGenesis, type GenesisRun } from "./genesis/genesis-run.ts";
export type { ChainIdentity } from "./module/identity.ts";
export type {
  Account,
  AccountKeeper,
  ClusterKeeper,
  CoinKeeper,
  ConsensusKeeper,
  IdentityKeeper,
  Keepers,
  Payment,
} from "./module/keepers.ts";
export { limits as executionLimits } from "./limits.ts";
export { KeyCache } from "./state/key-cache.ts";
export {
  skipName,
  UpgradeMissing,
  upgradesLacking,
  versionsAfter,
  type ModuleVersions,
  type Network,
  type Upgrade,
  type UpgradeKeeper,
} from "./module/upgrades.ts";
export { announce } from "./module/handler-context.ts";
export type { AdmissionTerms, BlockFacts, BoundMessage, Context } from "./module/context.ts";
export {
  defineMessage,
  defineQuery,
  defineWalkingQuery,
  type BlockContext,
  type GenesisContext,
  type GrantedFee,
  type Invariant,
  type MessageType,
  type Module,
  type ModuleAccountDefinition,
  type QueryContext,
  type QueryMethod,
  type Trial,
} from "./module/module.ts";
export * from "./module/params.ts";
export { Overlay, StateFailure } from "./state/overlay.ts";
export { paginate, type Page } from "./query/pagination.ts";
export { storeKeysWire } from "./query/store-keys.ts";
export { answered, refusedAnswer } from "./query/query-answer.ts";
export { QueryError } from "./query/query-error.ts";
export { refusals, TxError, type Refusal } from "./module/refusals.ts";
export { coinToAmino, directSignBytes } from "./tx/sign-bytes.ts";
export { StateValue, type StateCodec } from "./state/state-value.ts";
export { Store } from "./state/store.ts";
export type {
  FormedTransaction,
  FormEnvironment,
  FormOutcome,
  FormTerms,
  TransactionForm,
} from "./tx/transaction-form.ts";
export { createOwedProof } from "./tx/verdicts.ts";
export {
  answerTxQuestion,
  readTxQuestion,
  type FoundTx,
  type TxFindings,
  type TxQuestion,
} from "./query/tx-queries.ts";
export {
  unknownPlan,
  upgradeStatus,
  missingNext,
  upgradeStatusFromText,
  upgradeStatusPath,
  type UpgradeStatus,
} from "./module/upgrade-status.ts";
