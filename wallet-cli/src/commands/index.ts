/**
 * The implementation of each `pyralog` subcommand, one per file. A command queries the node or the
 * keystore and prints one result. A failure is an error with an exit code and advice.
 */
export { showBalance } from "./account/balance.ts";
export { showHistory } from "./account/history.ts";
export { showAccount } from "./account/show.ts";
export { carryOut, carryOutWith } from "./carry-out.ts";
export { getSetting, setSetting, showConfig, unsetSetting } from "./config.ts";
export { Context, type GlobalOptions } from "./context.ts";
export { exitCodes, type ExitCode } from "./exit-code.ts";
export { changePassword } from "./keys/change-password.ts";
export { deleteKey } from "./keys/delete.ts";
export { exportKey } from "./keys/export.ts";
export { importKey } from "./keys/import.ts";
export { listKeys } from "./keys/list.ts";
export { newKey } from "./keys/new.ts";
export { showKey } from "./keys/show.ts";
export type { Prompter } from "./prompter.ts";
export { holdsSecret } from "./refuse-secrets.ts";
export { showStatus } from "./status.ts";
export { sendTx } from "./tx/send.ts";
export { showTx } from "./tx/show.ts";
export { waitTx } from "./tx/wait.ts";
export { setAgent } from "./cluster/agent.ts";
export { grantKeys, listGrants, revokeKeys } from "./cluster/grants.ts";
export { listInDoubt, resolveInDoubt } from "./cluster/in-doubt.ts";
export { skipBlocks } from "./cluster/skip-blocks.ts";
export { joinNetwork, leaveNetwork, showCluster } from "./cluster/join.ts";
export { listClusters } from "./cluster/list.ts";
export { assertDelegable } from "./grants/delegable.ts";
export * from "./grants/verbs.ts";
export { tryOut } from "./gov/try.ts";
export { propose } from "./gov/propose.ts";
export { listProposals, showProposal, showRules, showTally } from "./gov/show.ts";
export { cancelProposal, depositFor, vote } from "./gov/vote.ts";
export { cancelUnbonding, delegate, redelegate, undelegate } from "./stake/move.ts";
export { showRewards, withdrawRewards } from "./stake/rewards.ts";
export { listValidators, showPositions } from "./stake/show.ts";
export { createValidator, editValidator, unjail, type NewValidator } from "./validator/create.ts";
export { register, signGenTx, type NewCluster } from "./validator/register.ts";
export { rotateKey } from "./validator/rotate-key.ts";
export { showValidator } from "./validator/show.ts";
export { askContract } from "./contract/call.ts";
export { deployContract, sendToContract } from "./contract/send.ts";
export { sendAcross } from "./across/send.ts";
export { showOutcome } from "./across/outcome.ts";
export * from "./proving/verbs.ts";
export { buildProver, exportProvingFiles, showProver } from "./proving/prover.ts";
export {
  depositShielded,
  disclose,
  listNotes,
  sendShielded,
  showShieldedAddress,
  showShieldedBalance,
  showViewKey,
  syncShielded,
  withdrawShielded,
} from "./shield/verbs.ts";
export {
  commitRecords,
  depositToRollup,
  exitRollup,
  listCommitments,
  proveRecord,
  proveTransition,
  rebuildRollup,
  sendInRollup,
  showRollupBalance,
  showRollupStatus,
  verifyRecord,
  verifyTransition,
  withdrawFromRollup,
} from "./rollup/verbs.ts";
export { getRecords, putRecord, watchRecords } from "./data/records.ts";
export { deleteRecords } from "./data/delete.ts";
export { exportRecords } from "./data/export.ts";
export { importRecords } from "./data/import.ts";
export { proveFinality } from "./finality/verbs.ts";
export { verifyIfAsked } from "./verify/load.ts";
export { changeSet, incrementCounter, listConflicts } from "./data/crdt.ts";
export { addShard, listShards, removeShard, skipShard } from "./shard/shards.ts";
export { balanceShards, cancelMove, moveShard } from "./shard/moves.ts";
export { applyTopology } from "./replica/apply.ts";
export { addReplica, promoteReplica, removeReplica } from "./replica/change.ts";
export { listReplicas, showReplicas } from "./replica/show.ts";
export * from "./circuits/verbs.ts";
export {
  acceptDeal,
  cancelDeal,
  cleanDeals,
  fetchReplica,
  offerDeal,
  showDeals,
} from "./storage/verbs.ts";
export { callActor, listDeadLetters, runActors, sendToActor, showActor } from "./actors/verbs.ts";
export { evaluateVdf, openFile, sealFile, verifyVdf } from "./delay/verbs.ts";
export { runSql } from "./sql/verbs.ts";
export * from "./history/verbs.ts";
export * from "./table/verbs.ts";
export { CommandError, refuseSecrets, secretTyped, type Place } from "@pyralog/sdk/context";
