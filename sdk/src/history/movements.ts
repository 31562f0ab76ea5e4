/** Reads from events and logs how a transaction or a block changed one account's balances. */
import { equalBytes } from "@pyralog/chain/base";
import { moduleAddress } from "@pyralog/chain/execution";
import { tokenTransferIn, type EthereumLog } from "@pyralog/contracts/wires";
import type { Coin, FoundEvent } from "#client";
import { bech32FromAddress, hexFromAddress } from "#text";

export type MovementKind =
  | "payment"
  | "fee"
  | "reward"
  | "staking"
  | "governance"
  | "shielded"
  | "rollup"
  | "storage"
  | "bounty"
  | "cross-cluster"
  | "token";

export interface Movement {
  readonly kind: MovementKind;
  /** In base units; negative if it left the account. */
  readonly amount: bigint;
  /** For an ERC-20 token, its contract. Any contract can claim a transfer of its own token. */
  readonly denom: string;
  readonly counterparty: string;
}

export interface Owner {
  readonly address: string;
  readonly bytes: Uint8Array;
  readonly prefix: string;
  /** The kind of a movement by the module account at its other end. */
  readonly modules: ReadonlyMap<string, MovementKind>;
  readonly feeCollector: string;
}

const kinds: readonly (readonly [module: string, MovementKind])[] = [
  ["fee_collector", "fee"],
  ["distribution", "reward"],
  ["mint", "reward"],
  ["bonded_tokens_pool", "staking"],
  ["not_bonded_tokens_pool", "staking"],
  ["gov", "governance"],
  ["shielded", "shielded"],
  ["rollup", "rollup"],
  ["storage", "storage"],
  ["compute", "bounty"],
  ["across", "cross-cluster"],
];
const rewardEvent = /^(?:withdraw_rewards|withdraw_commission|block_reward)$/;

export function ownerOf(bytes: Uint8Array, prefix: string): Owner {
  const textOf = (module: string): string => bech32FromAddress(moduleAddress(module), prefix);
  const modules = new Map(kinds.map(([module, kind]) => [textOf(module), kind]));
  const address = bech32FromAddress(bytes, prefix);
  return { address, bytes, prefix, modules, feeCollector: textOf("fee_collector") };
}

export function valueIn({ attributes }: FoundEvent, name: string): string {
  return attributes.find(({ key }) => key === name)?.value ?? "";
}

export function transfersIn(events: readonly FoundEvent[], owner: Owner): readonly Movement[] {
  // The community pool shares its account with the rewards.
  const hasRewards = events.some(({ type }) => rewardEvent.test(type));
  const side = (event: FoundEvent, [own, other, sign]: Side): readonly Movement[] => {
    if (event.type !== "transfer" || valueIn(event, own) !== owner.address) return [];
    const counterparty = valueIn(event, other);
    const named = owner.modules.get(counterparty) ?? "payment";
    const kind = named === "reward" && !(hasRewards && sign > 0n) ? "payment" : named;
    return coinsIn(valueIn(event, "amount")).map(({ denom, amount }) => {
      return { kind, amount: sign * amount, denom, counterparty };
    });
  };
  return events.flatMap((event) => sides.flatMap((each) => side(event, each)));
}

type Side = readonly [own: string, other: string, sign: bigint];
const sides: readonly Side[] = [
  ["sender", "recipient", -1n],
  ["recipient", "sender", 1n],
];

/** The EVM takes its fee without a `transfer` event. */
export function ethereumFeeIn(events: readonly FoundEvent[], owner: Owner): readonly Movement[] {
  return events
    .filter((event) => event.type === "tx" && valueIn(event, "fee_payer") === owner.address)
    .flatMap((event) => coinsIn(valueIn(event, "fee")))
    .map(({ denom, amount }) => {
      return { kind: "fee", amount: -amount, denom, counterparty: owner.feeCollector };
    });
}

export function tokensIn(logs: readonly EthereumLog[], owner: Owner): readonly Movement[] {
  return logs.flatMap((log) => {
    const transfer = tokenTransferIn(log);
    if (transfer === undefined) return [];
    const { from, to, amount } = transfer;
    const moved = (other: Uint8Array, sign: bigint): Movement => ({
      kind: "token",
      amount: sign * amount,
      denom: hexFromAddress(log.address),
      counterparty: bech32FromAddress(other, owner.prefix),
    });
    return [
      ...(equalBytes(from, owner.bytes) ? [moved(to, -1n)] : []),
      ...(equalBytes(to, owner.bytes) ? [moved(from, 1n)] : []),
    ];
  });
}

function coinsIn(text: string): readonly Coin[] {
  return text.split(",").flatMap((coin) => {
    const [, digits = "0", denom = ""] = /^(\d+)(\D.*)$/.exec(coin) ?? [];
    return BigInt(digits) === 0n ? [] : [{ denom, amount: BigInt(digits) }];
  });
}
