/** The connected wallet, and what the visitor is about to do with it. Part of the first load. */
import { signal } from "@preact/signals";
import type { Account } from "@pyralog/sdk/tx";

export const titles = {
  connect: "Wallet",
  send: "Send",
  delegate: "Delegate",
  undelegate: "Undelegate",
  redelegate: "Redelegate",
  claim: "Claim rewards",
  vote: "Vote",
  deposit: "Add to the deposit",
  propose: "New proposal",
  shield: "Shield",
  sendPrivately: "Send privately",
  unshield: "Withdraw from the pool",
  rollupDeposit: "Deposit into the rollup",
  rollupPay: "Pay in the rollup",
  rollupWithdraw: "Withdraw from the rollup",
};

export interface Intent {
  readonly kind: keyof typeof titles;
  /** An operator address. */
  readonly validator?: string;
  /** Of a proposal. */
  readonly id?: bigint;
  /** A key of `voteNames`. */
  readonly option?: number;
}

export interface Wallet {
  readonly name: "Throwaway key" | "Mnemonic" | "Keplr" | "MetaMask";
  readonly address: string;
  readonly account: Account;
  /** Owns the private coins: `account` itself, or for an extension a mnemonic's account. */
  readonly shielded: Account | undefined;
}

export const wallet = signal<Wallet | undefined>(undefined);
/** The wallet dialog is open while it is set. */
export const intent = signal<Intent | undefined>(undefined);

/** By the option's number on the chain. */
export const voteNames: ReadonlyMap<number, "yes" | "no" | "abstain" | "veto"> = new Map([
  [1, "yes"],
  [3, "no"],
  [2, "abstain"],
  [4, "veto"],
]);

export function ask(wanted: Intent): void {
  intent.value = wanted;
}

export function isExtension({ name }: Pick<Wallet, "name">): boolean {
  return name === "Keplr" || name === "MetaMask";
}
