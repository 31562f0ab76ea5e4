/** The modules' own query code, which the wallet runs on proved state in the node's place. */
import { defined } from "@pyralog/chain/base";
import { authz, type Any } from "@pyralog/chain/codec";
import { nativeBls } from "@pyralog/chain/crypto";
import {
  Addresses,
  aminoJson,
  moduleAddress,
  type BoundMessage,
  type Module,
  type QueryMethod,
} from "@pyralog/chain/execution";
import { accountKeeper, createAnchorsModule, createAuthModule } from "@pyralog/chain/modules";
import { createBankModule, createCoinKeeper, isSendEnabled } from "@pyralog/governance/bank";
import { createCheckpointsModule } from "@pyralog/governance/checkpoints";
import { createDistributionModule } from "@pyralog/governance/distribution";
import { createGovModule } from "@pyralog/governance/gov";
import { createAuthzModule, createFeegrantModule } from "@pyralog/governance/grants";
import { clusterKeeper, createMembershipModule, isAdmitted } from "@pyralog/governance/membership";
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

/** The node decides which message types can be granted. */
const forGrants = {
  ...services,
  accounts: accountKeeper,
  messageType: () => ({ isNestable: true }),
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
  ["authz", () => createAuthzModule(forGrants)],
  ["feegrant", () => createFeegrantModule(forGrants)],
  ["membership", (version) => createMembershipModule(staking, version)],
  ["anchors", () => createAnchorsModule(clusterKeeper)],
  ["checkpoints", () => createCheckpointsModule({ staking, bls: nativeBls, crypto: undefined })],
  ["proofkeys", async () => (await import("@pyralog/circuits/proof-keys")).createProofKeysModule()],
  [
    "totals",
    async () => (await import("@pyralog/circuits/total-commitments")).createTotalsModule(),
  ],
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
  const all = nestedIn(message);
  const names = new Set(all.map(({ typeUrl }) => moduleOf(typeUrl) ?? ""));
  const created = await Promise.all(
    Array.from(names, async (name) => await modules.get(name)?.(newestVersion)),
  );
  const types = new Map(
    created.flatMap((module) => module?.messages ?? []).map((type) => [type.typeUrl, type]),
  );
  if (!all.every(({ typeUrl }) => types.has(typeUrl))) return undefined;
  const addresses = new Addresses(prefix);
  const bind = ({ typeUrl, value }: Any): BoundMessage =>
    defined(types.get(typeUrl), "its module is loaded").bind(value, addresses, bind);
  const shown = bind(message).amino(message.value);
  return shown === undefined ? undefined : aminoJson(shown);
}

/** The message, and those that it executes. */
function nestedIn(message: Any): readonly Any[] {
  if (message.typeUrl !== `/${authz.msgExecWire.name}`) return [message];
  return [message, ...authz.msgExecWire.decode(message.value).msgs.flatMap(nestedIn)];
}
