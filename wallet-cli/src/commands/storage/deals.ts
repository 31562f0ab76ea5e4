import type { Any, Message } from "@pyralog/chain/codec";
import { storagePrefix, storageWires } from "@pyralog/chain/modules";
import { allPages, queryApp, type Chain } from "@pyralog/sdk/client";
import { loadDevPassword } from "#keystore";
import type { SecretPart } from "@pyralog/sdk/files";
import { bothFromAmount } from "@pyralog/sdk/text";
import { usage } from "@pyralog/sdk/context";
import { Context } from "../context.ts";
import type { DataPlace } from "@pyralog/sdk/data";

export type Deal = storageWires.Deal;

const { queryWires } = storageWires;

export const storagePermission = `readwrite on ${storagePrefix}`;

export function dealIdFrom(text: string): bigint {
  if (/^[1-9]\d{0,17}$/.test(text)) return BigInt(text);
  throw usage(`"${text.slice(0, 40)}" is no deal's number; \`pyralog storage status\` lists them`);
}

export async function fetchDeal({ rpc }: Context, id: bigint): Promise<Deal> {
  const path = "/pyralog.storage.v1.Query/Deal";
  return (await queryApp(rpc, { path, method: queryWires.Deal, request: { id } })).deal;
}

/** The deals of one account, or all deals if `party` is empty. */
export function fetchDeals({ rpc }: Context, party: string): Promise<readonly Deal[]> {
  return allPages(async (pagination) => {
    const [path, request] = ["/pyralog.storage.v1.Query/Deals", { party, pagination }];
    const page = await queryApp(rpc, { path, method: queryWires.Deals, request });
    return { items: page.deals, pagination: page.pagination };
  });
}

export function anyOf<Value>(wire: Message<Value>, value: Value): Any {
  return { typeUrl: `/${wire.name}`, value: wire.encode(value) };
}

export function coinOf(amount: string, chain: Chain): { denom: string; amount: bigint } {
  return { denom: chain.denominations[0]?.base ?? "apyr", amount: BigInt(amount) };
}

export const amountText = (amount: string, chain: Chain): string =>
  bothFromAmount(coinOf(amount, chain), chain.denominations);

export function assertWaitsForBlock({ options: { wait = "block" } }: Context): void {
  if (wait !== "block") throw usage("this command goes on after its block: leave --wait out");
}

export function secondsText(seconds: number): string {
  const units = Object.entries({ d: 86_400, h: 3600, m: 60 });
  const [unit, size] = units.find(([, length]) => seconds % length === 0) ?? ["s", 1];
  return `${seconds / size}${unit}`;
}

/** Runs a command that needs both the key and a cluster. It asks for the key's password once. */
export function withKey<Words extends DataPlace>(
  command: (context: Context, words: Words) => Promise<void>,
): typeof command {
  return (context, words) => {
    if (words.passwordFile !== undefined && words.user === undefined) {
      throw usage("--user-password-file needs --user");
    }
    const passwordFile = words.passwordFile ?? context.options.passwordFile;
    return command(keeperFor(context, words), { ...words, passwordFile });
  };
}

function keeperFor(context: Context, { user }: DataPlace): Context {
  const { options, output, prompter, rpc, keystore, home } = context;
  const { passwordFile: _, ...others } = options;
  // A development key needs no password file, so with `--user` that file is the user's alone.
  const isOpen = keystore.show(context.fromName()).dev && loadDevPassword(home) !== undefined;
  return new KeyKeeper(isOpen && user !== undefined ? others : options, { output, prompter, rpc });
}

class KeyKeeper extends Context {
  #secret: Promise<SecretPart> | undefined;

  override unlock(name: string): Promise<SecretPart> {
    return (this.#secret ??= super.unlock(name));
  }
}
