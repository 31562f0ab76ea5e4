/**
 * Checks the money supply: genesis plus mints minus burns, against the bank's total and the sum of
 * all balances.
 */
import { bankQueryWires } from "@pyralog/chain/codec";
import { JsonNode, type GenesisDocument } from "@pyralog/chain/types";
import { fetchStatus, queryApp, type Rpc } from "@pyralog/sdk/client";
import { violation } from "#checkers";

const service = "/cosmos.bank.v1beta1.Query";
const pageLimit = 1000n;
/** Fewer than the blocks and states that a node retains. */
const recentHeights = 20n;
/**
 * Slightly fewer than the states that a node retains, since the chain advances during the check.
 */
const statesKept = 80n;

interface Asked {
  readonly name: string;
  readonly rpc: Rpc;
}

/** The expected supply after a height. */
export interface Money {
  readonly denom: string;
  readonly height: bigint;
  readonly supply: bigint;
}

export function supplyAtGenesis({ appState }: GenesisDocument, denom: string): bigint {
  const state: unknown = JSON.parse(appState);
  const coins = new JsonNode(state)
    .get("bank")
    .get("balances")
    .list()
    .flatMap((balance) => balance.get("coins").list())
    .filter((coin) => coin.get("denom").text() === denom);
  return coins.reduce((sum, coin) => sum + BigInt(coin.get("amount").text()), 0n);
}

/** Checks the latest height. @throws Violation `SUPPLY` if the supply or the balances differ. */
export async function checkMoney(
  node: Asked,
  genesis: { readonly denom: string; readonly supply: bigint },
): Promise<void> {
  await checkSince(node, { ...genesis, height: 0n });
}

/** As `checkMoney` for a pruned chain, starting from the bank's supply at a recent height. */
export async function checkRecentMoney(node: Asked, denom: string): Promise<void> {
  const latest = await fetchStatus(node.rpc);
  const height = latest.height > recentHeights ? latest.height - recentHeights : 1n;
  const supply = await fetchSupply(node.rpc, { denom, height });
  await checkSince(node, { denom, height, supply });
}

async function checkSince(node: Asked, since: Money): Promise<void> {
  const { height } = await fetchStatus(node.rpc);
  let money = since;
  while (money.height < height) money = await moneyAfter(node.rpc, money);
  await checkMoneyAt(node, money);
}

/** As `checkMoney`, at each later height whose state is retained. Returns the current supply. */
export async function followMoney(node: Asked, since: Money): Promise<Money> {
  const { height } = await fetchStatus(node.rpc);
  let money = since;
  while (money.height < height) {
    money = await moneyAfter(node.rpc, money);
    if (height - money.height < statesKept) await checkMoneyAt(node, money);
  }
  return money;
}

async function checkMoneyAt({ name, rpc }: Asked, money: Money): Promise<void> {
  const { height, supply } = money;
  const said = await fetchSupply(rpc, money);
  if (said !== supply)
    throw violation("SUPPLY", { node: name, height, blocks: supply, bank: said });
  const owned = await fetchOwned(rpc, money);
  if (owned !== supply) throw violation("SUPPLY", { node: name, height, blocks: supply, owned });
}

/** Applies the mint and burn events of the next block. */
async function moneyAfter(rpc: Rpc, { denom, ...before }: Money): Promise<Money> {
  const height = before.height + 1n;
  const results = new JsonNode(await rpc.call("block_results", { height: height.toString() }));
  const events = [
    ...results.get("finalize_block_events").list(),
    ...results
      .get("txs_results")
      .list()
      .flatMap((result) => result.get("events").list()),
  ];
  const sumOf = (type: string): bigint =>
    events
      .filter((event) => event.get("type").text() === type)
      .flatMap((event) => event.get("attributes").list())
      .filter((attribute) => attribute.get("key").text() === "amount")
      .flatMap((attribute) => attribute.get("value").text().split(","))
      .reduce((sum, coin) => sum + amountIn(coin, denom), 0n);
  return { denom, height, supply: before.supply + sumOf("coinbase") - sumOf("burn") };
}

/** `5apyr` → 5 */
function amountIn(coin: string, denom: string): bigint {
  const [, digits = "0", name = ""] = /^(\d+)(.*)$/.exec(coin) ?? [];
  return name === denom ? BigInt(digits) : 0n;
}

async function fetchSupply(rpc: Rpc, { denom, height }: Omit<Money, "supply">): Promise<bigint> {
  const { amount } = await queryApp(rpc, {
    path: `${service}/SupplyOf`,
    method: bankQueryWires.SupplyOf,
    request: { denom },
    height,
  });
  return BigInt(amount?.amount ?? "0");
}

async function fetchOwned(rpc: Rpc, { denom, height }: Money): Promise<bigint> {
  const { denomOwners } = await queryApp(rpc, {
    path: `${service}/DenomOwners`,
    method: bankQueryWires.DenomOwners,
    request: {
      denom,
      pagination: {
        key: new Uint8Array(0),
        offset: 0n,
        limit: pageLimit,
        countTotal: false,
        reverse: false,
      },
    },
    height,
  });
  return denomOwners.reduce((sum, { balance }) => sum + BigInt(balance?.amount ?? "0"), 0n);
}
