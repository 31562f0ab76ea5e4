import { createRpc, fetchBalances, fetchChain } from "@pyralog/sdk/client";
import { displayFromAmount } from "@pyralog/sdk/text";
import type { NetworkFile } from "#processes";

/** Each account's formatted balance, by name. */
export async function fundedBalances(network: NetworkFile): Promise<ReadonlyMap<string, string>> {
  const rpc = createRpc(network.clusters[0]?.nodes[0]?.rpc ?? "");
  const { denominations } = await fetchChain(rpc);
  const entries = await Promise.all(
    network.accounts.map(async ({ name, address }) => {
      const coins = await fetchBalances(rpc, address);
      const texts = coins.map((coin) => displayFromAmount(coin, denominations));
      return [name, texts.join(", ")] as const;
    }),
  );
  return new Map(entries);
}
