/** An account's balances of the ERC-20 tokens that it has received lately. */
import { ethereumResultWire } from "@pyralog/contracts/wires";
import { searchTxs } from "@pyralog/sdk/client";
import { hexFromAddress } from "@pyralog/sdk/text";
import type { VNode } from "preact";
import { parseAddress } from "../chain/address.ts";
import { rpc, txHeight } from "../chain/head.ts";
import { Card } from "./layout.tsx";
import { useLoad } from "./load.tsx";
import { TokenAmount } from "./token-amount.tsx";

const [transfersRead, tokensMax] = [100, 20];

export function Holdings({ address }: { address: string }): VNode | null {
  const { value = [] } = useLoad(() => fetchHoldings(address), { version: txHeight.value });
  if (value.length === 0) return null;
  return (
    <Card title="Tokens" aside={<span class="muted small">As their contracts state them</span>}>
      <ul class="note holdings">
        {value.map((holding) => (
          <li key={holding.contract}>
            <TokenAmount {...holding} />
          </li>
        ))}
      </ul>
    </Card>
  );
}

async function fetchHoldings(address: string): Promise<{ contract: string; amount: bigint }[]> {
  const query = `token_transfer.recipient='${address}'`;
  const { txs } = await searchTxs(rpc(), { query, page: 1, size: transfersRead });
  const logs = txs.flatMap(({ data }) => ethereumResultWire.decode(data).logs);
  const contracts = [...new Set(logs.map((log) => hexFromAddress(log.address)))];
  const held = [];
  for (const contract of contracts.slice(0, tokensMax)) {
    const { fetchTokenBalance } = await import("../chain/contracts.ts");
    const of = { contract: parseAddress(contract), owner: parseAddress(address) };
    const amount = (await fetchTokenBalance(rpc(), of)) ?? 0n;
    if (amount > 0n) held.push({ contract, amount });
  }
  return held;
}
