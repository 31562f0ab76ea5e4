/** A wallet's requests to a node. Nothing here prints, prompts or reads a key file. */
export { allPages } from "./all-pages.ts";
export { broadcastTx } from "./broadcast-tx.ts";
export { ClientError, type ClientErrorCode } from "./client-error.ts";
export { expectedSequence } from "./expected-sequence.ts";
export { fetchAccount, type ChainAccount } from "./queries/fetch-account.ts";
export { fetchAcross, fetchAnswerFee } from "./queries/fetch-across.ts";
export { fetchBalances, type Coin } from "./queries/fetch-balances.ts";
export { fetchBlocks, type BlockSummary } from "./queries/fetch-blocks.ts";
export { fetchChain, type Chain, type Denomination } from "./queries/fetch-chain.ts";
export {
  callContract,
  estimateContract,
  fetchContract,
  fetchContractTerms,
  type ContractCall,
} from "./queries/fetch-contracts.ts";
export { fetchPeerCount } from "./queries/fetch-peer-count.ts";
export { fetchRound, type Round } from "./queries/fetch-round.ts";
export { fetchPool, fetchTransfers } from "./queries/fetch-shielded.ts";
export { fetchStatus, type NodeStatus } from "./queries/fetch-status.ts";
export { fetchValidatorAddresses, fetchVotingPowers } from "./queries/fetch-validators.ts";
export { fetchPowerRules, fetchRecentSigners, type PowerRules } from "./queries/fetch-voting.ts";
export { findTx, searchTxs, type FoundTx } from "./find-tx.ts";
export { bigintAt, numberAt, textAt, textOrEmptyAt } from "./json.ts";
export { fetchUpgradeStatus, queryApp, type Query } from "./query-app.ts";
export { createRpc, type Rpc } from "./rpc.ts";
export { runSearch, sendStamped } from "./send-stamped.ts";
export { searchTransfers, transferPageSize } from "./search-transfers.ts";
export { sendMessage, signTx, txHashOf, type Signer, type TxDraft } from "./sign-tx.ts";
export { signEthereum, type EthereumDraft } from "./sign-ethereum.ts";
export { simulateTx } from "./simulate-tx.ts";
export { waitForSigned } from "./wait-for-signed.ts";
export { fetchConfirmations, type Confirmations } from "./queries/fetch-confirmations.ts";
export { waitForTx } from "./wait-for-tx.ts";
export {
  fetchCommission,
  fetchDelegations,
  fetchRewards,
  fetchUnbondings,
  fetchValidators,
  type Leaving,
  type Position,
} from "./queries/fetch-stake.ts";
export {
  fetchProposal,
  fetchProposals,
  fetchTally,
  tryProposal,
  fetchVotingRules,
  type Tried,
} from "./queries/fetch-gov.ts";
export { fetchAdmission, fetchClusters, fetchIdentityWorkBits } from "./queries/fetch-clusters.ts";
export { dataMethods } from "./data-methods.ts";
export { grantMethods, inDoubtMethods } from "./grant-methods.ts";
export { bulkMethods } from "./bulk-methods.ts";
export { DataNode, hasStatus, isTokenStale, type Method } from "./grpc.ts";
export { enrolShard, shardMethods } from "./shard-methods.ts";
export { ownersOf } from "./shard-owners.ts";
export { ShardRouter } from "./shard-router.ts";
export { NearestNode } from "./nearest-node.ts";
export { discoveryMethods, replicaMethods } from "./replica-methods.ts";
export { awaitIndex, columnsFromText, findPages, isMisfit, tableMethods } from "./table-methods.ts";
export { inferColumns, querySql } from "./query-sql.ts";
