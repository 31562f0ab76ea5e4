/**
 * The route table: the REST paths of each gRPC method, as in the Cosmos SDK's annotations. `{name}`
 * takes one segment into a request field, and `{name*}` all the rest. A route is GET unless it says
 * POST. Pyralog's own queries need no entry.
 */
import { snakeCase } from "@pyralog/chain/proto-json";

type Templates = Readonly<Record<string, string | readonly string[]>>;

const gov: Templates = {
  Proposal: "proposals/{proposal_id}",
  Proposals: "proposals",
  Vote: "proposals/{proposal_id}/votes/{voter}",
  Votes: "proposals/{proposal_id}/votes",
  Deposit: "proposals/{proposal_id}/deposits/{depositor}",
  Deposits: "proposals/{proposal_id}/deposits",
  Params: ["params/{params_type}", "params"],
  TallyResult: "proposals/{proposal_id}/tally",
};

/** By protobuf package, whose name with slashes precedes each template. */
const table: Readonly<Record<string, Templates>> = {
  "cosmos.auth.v1beta1": {
    Account: "accounts/{address}",
    Accounts: "accounts",
    AccountInfo: "account_info/{address}",
    Params: "params",
    Bech32Prefix: "bech32",
    AddressBytesToString: "bech32/encode/{address_bytes*}",
    AddressStringToBytes: ["bech32/{address_string}", "bech32/decode/{address_string}"],
    ModuleAccounts: "module_accounts",
    ModuleAccountByName: "module_accounts/{name}",
  },
  "cosmos.authz.v1beta1": {
    Grants: "grants",
    GranterGrants: "grants/granter/{granter}",
    GranteeGrants: "grants/grantee/{grantee}",
  },
  "cosmos.bank.v1beta1": {
    Balance: "balances/{address}/by_denom",
    AllBalances: "balances/{address}",
    SpendableBalanceByDenom: "spendable_balances/{address}/by_denom",
    SpendableBalances: "spendable_balances/{address}",
    DenomOwners: "denom_owners/{denom*}",
    DenomOwnersByQuery: "denom_owners_by_query",
    TotalSupply: "supply",
    SupplyOf: ["supply/by_denom", "supply/{denom*}"],
    Params: "params",
    SendEnabled: "send_enabled",
    DenomMetadata: "denoms_metadata/{denom*}",
    DenomMetadataByQueryString: "denoms_metadata_by_query_string",
    DenomsMetadata: "denoms_metadata",
  },
  "cosmos.base.node.v1beta1": { Config: "config" },
  "cosmos.base.tendermint.v1beta1": {
    GetNodeInfo: "node_info",
    GetSyncing: "syncing",
    GetLatestBlock: "blocks/latest",
    GetBlockByHeight: "blocks/{height}",
    GetLatestValidatorSet: "validatorsets/latest",
    GetValidatorSetByHeight: "validatorsets/{height}",
    ABCIQuery: "abci_query",
  },
  "cosmos.consensus.v1": { Params: "params" },
  "cosmos.distribution.v1beta1": {
    Params: "params",
    CommunityPool: "community_pool",
    ValidatorOutstandingRewards: "validators/{validator_address}/outstanding_rewards",
    ValidatorCommission: "validators/{validator_address}/commission",
    ValidatorSlashes: "validators/{validator_address}/slashes",
    DelegationRewards: "delegators/{delegator_address}/rewards/{validator_address}",
    DelegationTotalRewards: "delegators/{delegator_address}/rewards",
    DelegatorValidators: "delegators/{delegator_address}/validators",
    DelegatorWithdrawAddress: "delegators/{delegator_address}/withdraw_address",
  },
  "cosmos.evidence.v1beta1": { Evidence: "evidence/{hash}", AllEvidence: "evidence" },
  "cosmos.feegrant.v1beta1": {
    Allowance: "allowance/{granter}/{grantee}",
    Allowances: "allowances/{grantee}",
    AllowancesByGranter: "issued/{granter}",
  },
  "cosmos.gov.v1": gov,
  "cosmos.gov.v1beta1": gov,
  "cosmos.mint.v1beta1": {
    Params: "params",
    Inflation: "inflation",
    AnnualProvisions: "annual_provisions",
  },
  "cosmos.slashing.v1beta1": {
    Params: "params",
    SigningInfo: "signing_infos/{cons_address}",
    SigningInfos: "signing_infos",
  },
  "cosmos.staking.v1beta1": {
    Validators: "validators",
    Validator: "validators/{validator_addr}",
    ValidatorDelegations: "validators/{validator_addr}/delegations",
    ValidatorUnbondingDelegations: "validators/{validator_addr}/unbonding_delegations",
    Delegation: "validators/{validator_addr}/delegations/{delegator_addr}",
    UnbondingDelegation:
      "validators/{validator_addr}/delegations/{delegator_addr}/unbonding_delegation",
    DelegatorDelegations: "delegations/{delegator_addr}",
    DelegatorUnbondingDelegations: "delegators/{delegator_addr}/unbonding_delegations",
    Redelegations: "delegators/{delegator_addr}/redelegations",
    DelegatorValidators: "delegators/{delegator_addr}/validators",
    DelegatorValidator: "delegators/{delegator_addr}/validators/{validator_addr}",
    HistoricalInfo: "historical_info/{height}",
    Pool: "pool",
    Params: "params",
  },
  "cosmos.tx.v1beta1": {
    Simulate: "POST simulate",
    BroadcastTx: "POST txs",
    GetTx: "txs/{hash}",
    GetTxsEvent: "txs",
    GetBlockWithTxs: "txs/block/{height}",
    TxDecode: "POST decode",
    TxEncode: "POST encode",
  },
  "cosmos.upgrade.v1beta1": {
    CurrentPlan: "current_plan",
    AppliedPlan: "applied_plan/{name}",
    ModuleVersions: "module_versions",
    Authority: "authority",
  },
  "pyralog.staking.v1": {
    KeyRotations: "validators/{validator_addr}/key_rotations",
    ConsensusKey: "consensus_keys/{consensus_address}",
  },
};

export interface Route {
  readonly verb: "GET" | "POST";
  readonly segments: readonly string[];
}

/** Without an entry, a method's route is its name in snake case, by GET and by POST. */
export function routesOf(grpcPath: string): readonly Route[] {
  const [, service = "", method = ""] = grpcPath.split("/");
  const packageName = service.slice(0, service.lastIndexOf("."));
  const own = snakeCase(method).slice(1);
  return [table[packageName]?.[method] ?? [own, `POST ${own}`]].flat().map((template) => ({
    verb: template.startsWith("POST ") ? "POST" : "GET",
    segments: [...packageName.split("."), ...template.replace("POST ", "").split("/")],
  }));
}

/** The fields that the path gives, or undefined if it is another route's. */
export function matchRoute(
  { segments }: Route,
  path: readonly string[],
): readonly (readonly [string, string])[] | undefined {
  const takesRest = segments.at(-1)?.endsWith("*}") === true;
  if (takesRest ? path.length < segments.length : path.length !== segments.length) return undefined;
  const fields: [string, string][] = [];
  for (const [index, segment] of segments.entries()) {
    if (segment.endsWith("*}")) fields.push([segment.slice(1, -2), path.slice(index).join("/")]);
    else if (segment.startsWith("{")) fields.push([segment.slice(1, -1), path[index] ?? ""]);
    else if (segment !== path[index]) return undefined;
  }
  return fields;
}
