/** Requests to a node's chain RPC. Nothing here prints, prompts or reads a file. */
export { allPages } from "./all-pages.ts";
export { fetchBlockEvents, searchBlocks } from "./block-events.ts";
export { broadcastTx } from "./broadcast-tx.ts";
export { ClientError, type ClientErrorCode } from "./client-error.ts";
export { expectedSequence } from "./expected-sequence.ts";
export { findTx, searchTxs, type FoundEvent, type FoundTx } from "./find-tx.ts";
export { bigintAt, numberAt, textAt, textOrEmptyAt } from "./json.ts";
export { fetchAccount, type ChainAccount } from "./queries/fetch-account.ts";
export { fetchAcross, fetchAnswerFee } from "./queries/fetch-across.ts";
export { fetchBalances, type Coin } from "./queries/fetch-balances.ts";
export { fetchBlocks, type BlockSummary } from "./queries/fetch-blocks.ts";
export { fetchChain, type Chain } from "./queries/fetch-chain.ts";
export { fetchAdmission, fetchClusters, fetchIdentityWorkBits } from "./queries/fetch-clusters.ts";
export { fetchConfirmations, type Confirmations } from "./queries/fetch-confirmations.ts";
export {
  callContract,
  estimateContract,
  fetchContract,
  fetchContractTerms,
  type ContractCall,
} from "./queries/fetch-contracts.ts";
export {
  fetchProposal,
  fetchProposals,
  fetchTally,
  fetchVotingRules,
  tryProposal,
  type Tried,
} from "./queries/fetch-gov.ts";
export { fetchGasPrice } from "./queries/fetch-gas-price.ts";
export { fetchPeerCount } from "./queries/fetch-peer-count.ts";
export { fetchRound, type Round } from "./queries/fetch-round.ts";
export { fetchPool, fetchReservations, fetchTransfers } from "./queries/fetch-shielded.ts";
export {
  fetchCommission,
  fetchDelegations,
  fetchRewards,
  fetchUnbondings,
  fetchValidators,
  type Position,
} from "./queries/fetch-stake.ts";
export { fetchStatus } from "./queries/fetch-status.ts";
export { fetchValidatorAddresses, fetchVotingPowers } from "./queries/fetch-validators.ts";
export { fetchPowerRules, fetchRecentSigners, type PowerRules } from "./queries/fetch-voting.ts";
export { fetchUpgradeStatus, queryApp } from "./query-app.ts";
export { createRpc, type Rpc } from "./rpc.ts";
export { searchTransfers, transferPageSize } from "./search-transfers.ts";
export { signEthereum } from "./sign-ethereum.ts";
export {
  authInfoBytesOf,
  bodyBytesOf,
  sendMessage,
  signTx,
  txHashOf,
  type Signer,
  type TxDraft,
} from "./sign-tx.ts";
export { simulateTx } from "./simulate-tx.ts";
export { waitForSigned } from "./wait-for-signed.ts";
export { waitForTx } from "./wait-for-tx.ts";
export { runSearch, sendStamped } from "./send-stamped.ts";
export {
  fetchBountyPage,
  fetchContractPage,
  fetchDealPage,
  fetchDelegatorPage,
  fetchProposalPage,
  type ListPage,
} from "./queries/fetch-lists.ts";
