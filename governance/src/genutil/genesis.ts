/** Verifies and executes `app_state.genutil.gen_txs`, after every module has read its section. */
import { equalBytes } from "@pyralog/chain/base";
import { genesisSigner } from "@pyralog/chain/crypto";
import { TxError, type GenesisContext, type GenesisNode } from "@pyralog/chain/execution";
import type { ValidatorUpdate } from "@pyralog/chain/types";
import { admitFounder } from "../membership/index.ts";
import { createStakingKeeper, updateValidatorSet, type StakingServices } from "../staking/index.ts";
import { genTxDigest, genTxFromJson, type GenTx } from "./gentx.ts";
import { registrationMessages } from "./registration.ts";

const collectAgain = "run `pyralogd genesis collect`";

/** Returns the first validators; none if there is no gentx. @throws GenesisError */
export function runGenTxs(
  context: GenesisContext,
  { genesis, staking }: { readonly genesis: GenesisNode; readonly staking: StakingServices },
): readonly ValidatorUpdate[] {
  for (const name of genesis.names()) {
    if (name !== "gen_txs" && name !== "founder") genesis.at(name).refuse("remove it");
  }
  const list = genesis.at("gen_txs");
  const nodes = [...list.items()];
  if (nodes.length === 0) return [];
  const [existing] = createStakingKeeper(staking).validators(context.store);
  if (existing !== undefined) list.refuse("remove them: staking.validators names the validators");
  for (const node of nodes) execute(context, { node, genTx: verified(context, node) });
  const updates = updateValidatorSet({ context, services: staking });
  const named = context.validators;
  const isNamed = ({ publicKey, power }: ValidatorUpdate): boolean =>
    named.some((one) => one.power === power && equalBytes(one.publicKey.bytes, publicKey.bytes));
  if (named.length > 0 && (named.length !== updates.length || !updates.every(isNamed))) {
    list.refuse(`${collectAgain}: the document's list of validators is not theirs`);
  }
  return updates;
}

function verified({ block }: GenesisContext, node: GenesisNode): GenTx {
  const { addresses, chain } = block;
  const genTx = genTxFromJson(node, addresses);
  if (genTx.chainId !== chain.chainId) {
    node.at("chain_id").refuse(`ask its operator for a gentx for the chain ${chain.chainId}`);
  }
  const { operatorKey: publicKey, signature } = genTx;
  const signer = genesisSigner({ publicKey, signature, digest: genTxDigest(genTx, addresses) });
  if (signer === undefined || !equalBytes(signer, genTx.operator)) {
    node.at("signature").refuse("its operator did not sign this content; ask for a new gentx");
  }
  if (genTx.stake.amount < chain.powerReduction) {
    const stake = node.at("stake").at("amount");
    stake.refuse(`stake at least ${chain.powerReduction}${chain.denom}, one unit of power`);
  }
  return genTx;
}

function execute(
  context: GenesisContext,
  { node, genTx }: { readonly node: GenesisNode; readonly genTx: GenTx },
): void {
  try {
    for (const message of registrationMessages(genTx, context.block.addresses)) {
      context.bind(message).execute(context);
    }
  } catch (error) {
    if (!(error instanceof TxError)) throw error;
    const remedy = error.message.includes("insufficient funds")
      ? "fund the operator with `pyralogd genesis add-account`"
      : "ask its operator for a new gentx";
    node.at("operator").refuse(`its gentx fails (${error.message}); ${remedy}`);
  }
  admitFounder(context, genTx.operator);
}
