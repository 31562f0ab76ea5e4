/** Wires each module to the keepers that it needs from other modules. */
import {
  accountKeeper,
  consensusKeeper,
  idsPayingShielded,
  type AcrossServices,
  type FinalityLag,
  type PoolKeeper,
} from "@pyralog/chain/modules";
import { moduleAddress } from "@pyralog/chain/execution";
import { isContract, type ContractServices } from "@pyralog/contracts";
import type { Crypto } from "@pyralog/chain/crypto";
import type { Address } from "@pyralog/chain/types";
import type { ComputeServices } from "@pyralog/circuits/compute";
import type { RollupServices } from "@pyralog/circuits/rollup";
import type { ShieldedServices } from "@pyralog/circuits/shielded";
import { createCoinKeeper, isSendEnabled, type BankServices } from "@pyralog/governance/bank";
import { distributionHooks, type DistributionServices } from "@pyralog/governance/distribution";
import type { EvidenceServices } from "@pyralog/governance/evidence";
import type { GovServices } from "@pyralog/governance/gov";
import type { GrantServices } from "@pyralog/governance/grants";
import { clusterKeeper, isAdmitted, requireJoined } from "@pyralog/governance/membership";
import type { MintServices } from "@pyralog/governance/mint";
import { createSlashingKeeper, slashingHooks } from "@pyralog/governance/slashing";
import {
  createStakingKeeper,
  type StakingHooks,
  type StakingKeeper,
  type StakingServices,
} from "@pyralog/governance/staking";
import { nativeStaking } from "./native-staking.ts";
import { nativeClusters, nativeVoting } from "./native-voting.ts";

export const coins = createCoinKeeper(accountKeeper);
export const feeCollector = "fee_collector";

export interface Others {
  /** The accounts that modules own. */
  readonly moduleNames: () => readonly string[];
  readonly messageType: GrantServices["messageType"];
  /** Whether transfers to the address are blocked, as they would bypass a module's accounting. */
  readonly isBlocked: (address: Address) => boolean;
  /** Whether membership can demand work; before that, its check must cost no gas. */
  readonly hasIdentityWork?: boolean;
  /** Whether the key registry accepts a point at infinity, as before the upgrade `proofs`. */
  readonly acceptsInfinity?: boolean;
  /** Why the consensus engine cannot rotate keys, if so. */
  readonly rotationRefusal?: string | undefined;
  /** Undefined until the shielded pool can reserve notes. */
  readonly pool?: PoolKeeper | undefined;
  readonly finalityLag: FinalityLag;
  /** Undefined if the network is only inspected. */
  readonly crypto: Crypto | undefined;
}

export interface ModuleKeepers {
  readonly others: Others;
  readonly bank: BankServices;
  readonly staking: StakingServices;
  readonly stake: StakingKeeper;
  readonly mint: MintServices;
  readonly distribution: DistributionServices;
  readonly evidence: EvidenceServices;
  readonly gov: GovServices;
  readonly grants: GrantServices;
  readonly across: AcrossServices;
  readonly contracts: ContractServices;
  readonly shielded: ShieldedServices;
  readonly rollup: RollupServices;
  readonly compute: ComputeServices;
}

const hasSigned: NonNullable<StakingServices["hasSigned"]> = (store, account) =>
  (accountKeeper.get(store, account)?.sequence ?? 0n) > 0n;

export function keepersOf(others: Others): ModuleKeepers {
  const { isBlocked, crypto, rotationRefusal } = others;
  const hooks: StakingHooks[] = [];
  const entry = others.hasIdentityWork === true ? { requireEntry: requireJoined } : {};
  const staking: StakingServices = {
    coins,
    hooks,
    isAdmitted,
    hasSigned,
    rotationRefusal,
    ...entry,
  };
  const stake = createStakingKeeper(staking);
  const distribution = { coins, staking: stake, feeCollector, isBlocked };
  // Rewards are settled before anything else looks at changed stake.
  hooks.push(distributionHooks(distribution), slashingHooks);
  const slashing = createSlashingKeeper();
  return {
    others,
    bank: { accounts: accountKeeper, coins, isBlocked },
    staking,
    stake,
    mint: { coins, staking: stake, feeCollector, isBlocked: (to) => others.isBlocked(to) },
    distribution,
    evidence: { staking: stake, slashing, consensus: consensusKeeper },
    gov: { coins, staking: stake },
    grants: { accounts: accountKeeper, isBlocked, messageType: others.messageType },
    contracts: {
      accounts: accountKeeper,
      coins,
      feeCollector,
      isBlocked,
      isSendEnabled,
      natives: [nativeStaking(stake), nativeVoting, nativeClusters(clusterKeeper)],
      crypto,
    },
    across: { accounts: accountKeeper, coins, clusters: clusterKeeper, isBlocked, isSendEnabled },
    shielded: { coins, isBlocked, isSendEnabled, idsPayingShielded },
    rollup: {
      coins,
      isBlocked,
      isSendEnabled,
      isContract,
      feeCollector: moduleAddress(feeCollector),
    },
    compute: { coins, feeCollector, isSendEnabled },
  };
}
