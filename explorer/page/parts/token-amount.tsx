import type { VNode } from "preact";
import { count } from "../format.ts";
import { href } from "../route.ts";
import { useLoad } from "./load.tsx";

/** An amount of an ERC-20 token. It links to the contract, since symbols are not unique. */
export function TokenAmount({ contract, amount }: { contract: string; amount: bigint }): VNode {
  const { value, error } = useLoad(
    async () => {
      const { tokenOf, tokenText } = await import("../chain/contracts.ts");
      const token = await tokenOf(contract);
      return token === undefined ? `${count(amount)} units` : tokenText(amount, token);
    },
    { key: `${contract} ${amount}` },
  );
  return (
    <a class="token" href={href("contracts", contract)} title={`Token ${contract}`}>
      <bdi>{value ?? (error === undefined ? "…" : `${count(amount)} units`)}</bdi>
    </a>
  );
}
