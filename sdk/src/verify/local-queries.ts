/** The modules' own query code, which the wallet runs on proved state in the node's place. */
import { AssertionFailure } from "@pyralog/chain/base";
import type { Any } from "@pyralog/chain/codec";
import { nativeBls } from "@pyralog/chain/crypto";
import {
  Addresses,
  aminoJson,
  moduleAddress,
  type Module,
  type QueryMethod,
} from "@pyralog/chain/execution";
import { accountKeeper, createAuthModule } from "@pyralog/chain/modules";
import { createBankModule, createCoinKeeper, isSendEnabled } from "@pyralog/governance/bank";
import { createCheckpointsModule } from "@pyralog/governance/checkpoints";
import { createDistributionModule } from "@pyralog/governance/distribution";
import { createGovModule } from "@pyralog/governance/gov";
import { createMembershipModule, isAdmitted } from "@pyralog/governance/membership";
import { createStakingKeeper, createStakingModule } from "@pyralog/governance/staking";

const coins = createCoinKeeper(accountKeeper);
const stakingServices = { coins, hooks: [], isAdmitted };
const staking = createStakingKeeper(stakingServices);
/** Queries never check for blocked addresses, so a stub suffices. */
const services = { coins, staking, isSendEnabled, isBlocked: () => false };

const forRollup = {
  ...services,
  isContract: () => false,
  feeCollector: moduleAddress("fee_collector"),
};

/** Modules compare their version only with those at which they changed. */
const newestVersion = Number.MAX_SAFE_INTEGER;

type Create = (version: number) => Module | Promise<Module>;

const modules: ReadonlyMap<string, Create> = new Map<string, Create>([
  ["auth", () => createAuthModule({ moduleNames: () => [] })],
  ["bank", () => createBankModule({ ...services, accounts: accountKeeper })],
  ["staking", (version) => createStakingModule(stakingServices, version)],
  [
    "distribution",
    (version) => createDistributionModule({ ...services, feeCollector: "fee_collector" }, version),
  ],
  ["gov", (version) => createGovModule(services, version)],
  ["membership", (version) => createMembershipModule(staking, version)],
  ["checkpoints", () => createCheckpointsModule({ staking, bls: nativeBls, crypto: undefined })],
  ["proofkeys", async () => (await import("@pyralog/circuits/proof-keys")).createProofKeysModule()],
  ["rollup", async () => (await import("@pyralog/circuits/rollup")).createRollupModule(forRollup)],
]);

/** `/cosmos.bank.v1beta1.Query/Balance` → `bank`; undefined if the wallet lacks its code. */
export function moduleOf(path: string): string | undefined {
  const name = path.split(".")[1] ?? "";
  return modules.has(name) ? name : undefined;
}

export async function queryMethodOf(
  path: string,
  module: { readonly name: string; readonly version: number },
): Promise<QueryMethod | undefined> {
  const created = await modules.get(module.name)?.(module.version);
  return created?.queries.find((query) => query.path === path);
}

/** The message in amino JSON, as its module writes it; undefined if it has no such form. */
export async function aminoOf(message: Any, prefix: string): Promise<string | undefined> {
  const { typeUrl, value } = message;
  const created = await modules.get(moduleOf(typeUrl) ?? "")?.(newestVersion);
  const type = created?.messages.find((each) => each.typeUrl === typeUrl);
  const shown = type?.bind(value, new Addresses(prefix), bindNothing).amino(value);
  return shown === undefined ? undefined : aminoJson(shown);
}

function bindNothing(): never {
  throw new AssertionFailure("none of these modules nests a message");
}
