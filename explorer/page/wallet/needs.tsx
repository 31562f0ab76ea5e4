/** What each wallet cannot do, and what it needs first. */
import type { ComponentChildren, VNode } from "preact";
import { AfterBackup, Mnemonic } from "./choose.tsx";
import { disconnect } from "./connect.ts";
import { wallet, type Wallet } from "./state.ts";

export type Need = "governance" | "shielding" | "pool" | "rollup";

const onlyEthereum = "MetaMask signs only Ethereum transactions, which cannot";
const refusals: Partial<Record<Wallet["name"], Partial<Record<Need, string>>>> = {
  Keplr: { rollup: noRollup("Keplr") },
  MetaMask: {
    governance: `${onlyEthereum} propose or add to a deposit. Use Keplr or a mnemonic.`,
    shielding: `${onlyEthereum} shield coins. Send them to a mnemonic's account, and shield there.`,
    rollup: noRollup("MetaMask"),
  },
};

export function Needs(props: {
  of: Wallet;
  need: Need | undefined;
  children: ComponentChildren;
}): VNode {
  const { of, need, children } = props;
  const refusal = need === undefined ? undefined : refusals[of.name]?.[need];
  if (refusal !== undefined) {
    return (
      <div class="form">
        <p class="notice info">{refusal}</p>
        <button onClick={disconnect}>Choose another wallet</button>
      </div>
    );
  }
  if (need === undefined || need === "governance") return <>{children}</>;
  if (of.shielded !== undefined) return <AfterBackup of={of}>{children}</AfterBackup>;
  // A key derived from the extension's signature would be one that the CLI cannot find, and that
  // any site could obtain by asking for the same signature.
  return (
    <>
      <p class="note">
        {of.name} cannot hold private coins, so they belong to a separate mnemonic. Only that
        mnemonic recovers them.
      </p>
      <Mnemonic use={({ account }) => (wallet.value = { ...of, shielded: account })} />
    </>
  );
}

function noRollup(name: string): string {
  return (
    `The rollup signs with a key derived from the account's secret key, which ${name} does not ` +
    "reveal. Use a mnemonic to deposit, pay or withdraw."
  );
}
