/** An account's delegations with their rewards. The connected account can move its own. */
import { fetchDelegations, fetchRewards, type Position } from "@pyralog/sdk/client";
import type { VNode } from "preact";
import { rpc, slowHeight, txHeight } from "../chain/head.ts";
import { tokens } from "../format.ts";
import { ask, wallet } from "../wallet/state.ts";
import { Table, type Column } from "./layout.tsx";
import { AccountLink } from "./links.tsx";
import { Await, useLoad } from "./load.tsx";

type Row = Position & { readonly reward: bigint };

const columns: readonly Column<Row>[] = [
  { name: "Validator", look: "wide", cell: ({ validator }) => <AccountLink address={validator} /> },
  { name: "Delegated", look: "number", cell: ({ amount }) => tokens(amount) },
  { name: "Rewards", look: "number", cell: ({ reward }) => tokens(reward) },
];
const actions: Column<Row> = {
  name: "Action",
  look: "number",
  cell: ({ validator }) => (
    <span class="buttons">
      <button onClick={() => ask({ kind: "claim", validator })}>Claim rewards</button>
      <button onClick={() => ask({ kind: "redelegate", validator })}>Redelegate</button>
      <button onClick={() => ask({ kind: "undelegate", validator })}>Undelegate</button>
    </span>
  ),
};

export function Stakes({ address }: { address: string }): VNode {
  const loaded = useLoad(
    async () => {
      const [stakes, rewards] = await Promise.all([
        fetchDelegations(rpc(), address),
        fetchRewards(rpc(), address),
      ]);
      const byValidator = new Map(rewards.map(({ validator, amount }) => [validator, amount]));
      return stakes.map((stake) => ({ ...stake, reward: byValidator.get(stake.validator) ?? 0n }));
    },
    { key: address, version: `${slowHeight.value} ${txHeight.value}` },
  );
  const shown = wallet.value?.address === address ? [...columns, actions] : columns;
  return (
    <div class="stacked">
      <Await of={loaded}>
        {(rows) => (
          <Table
            rows={rows}
            columns={shown}
            keyOf={({ validator }) => validator}
            empty="Nothing is delegated."
          />
        )}
      </Await>
    </div>
  );
}
