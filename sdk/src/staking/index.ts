/** Validators, delegations and rewards. */
export {
  cancelUnbondingAction,
  delegateAction,
  findValidator,
  redelegateAction,
  undelegateAction,
  withdrawRewardsAction,
  type Stake,
  type StakeAction,
} from "./actions.ts";
export { fetchStakes, openStaking, type StakeRequest, type Stakes, type Staking } from "./calls.ts";
export {
  bondedStakeOf,
  consensusAddressOf,
  fetchStakingTerms,
  listValidators,
  statusOf,
  type StakingTerms,
  type Validator,
} from "./validators.ts";
