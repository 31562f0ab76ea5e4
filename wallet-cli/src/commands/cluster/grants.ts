/** `pyralog cluster grant | revoke | grants`: key access for cross-cluster transactions. */
import { bytesFromText, equalBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { grantMethods, onNode, shown, type DataNode, type DataPlace } from "@pyralog/sdk/data";
import { tableFromRows } from "#render";
import type { Context } from "../context.ts";
import type { PriceJson, TypedPrice } from "./grant-price.ts";
import { CommandError } from "@pyralog/sdk/context";
import { isDryRun } from "../data/on-node.ts";

interface Named extends DataPlace {
  /** An address, or the name of a key. */
  readonly account: string;
  /** The key prefix; empty for all keys. */
  readonly prefix: string;
}

export async function grantKeys(
  context: Context,
  asked: Named & TypedPrice & { readonly isReadOnly: boolean },
): Promise<void> {
  const { prefix, isReadOnly } = asked;
  const isPriced = (asked.price ?? asked.payTo) !== undefined;
  const price = isPriced
    ? await (await import("./grant-price.ts")).priceFrom(context, asked)
    : undefined;
  const grant = { ...grantNamed(context, asked), isReadOnly, price };
  const method = isPriced ? grantMethods.grantPriced : grantMethods.grant;
  const work = async (node: DataNode): Promise<unknown> => node.call(method, { grant });
  const json = await grantJson(context, grant);
  if (isDryRun(context, `grant ${json.account} ${json.access} access to ${keysText(prefix)}`))
    return;
  await onNode(context, { place: asked, work });
  const cost = json.price ? `, for ${priceText(json.price)}` : "";
  context.output.answer({
    json,
    text: `${json.account} may ${json.access} ${keysText(prefix)} of this cluster${cost}`,
  });
}

export async function revokeKeys(context: Context, asked: Named): Promise<void> {
  const revoked = grantNamed(context, asked);
  const { address } = context.spelled(revoked.account, context.prefix);
  if (isDryRun(context, `revoke the grant of ${address} for ${keysText(asked.prefix)}`)) return;
  const isIt = (grant: etcd.AccountGrant): boolean =>
    equalBytes(grant.account, revoked.account) && equalBytes(grant.prefix, revoked.prefix);
  await onNode(context, {
    place: asked,
    work: async (node) => {
      const { grants } = await node.call(grantMethods.list, {});
      if (!grants.some(isIt)) {
        throw new CommandError({
          code: "GRANT_UNKNOWN",
          message:
            `${address} has no grant for ${keysText(asked.prefix)}; ` +
            "`pyralog cluster grants` lists all",
        });
      }
      await node.call(grantMethods.revoke, revoked);
    },
  });
  context.output.answer({
    json: { account: address, prefix: asked.prefix, access: "none" },
    text: `the grant of ${address} for ${keysText(asked.prefix)} is taken back`,
  });
}

export async function listGrants(context: Context, place: DataPlace): Promise<void> {
  const { grants } = await onNode(context, {
    place,
    work: (node) => node.call(grantMethods.list, {}),
  });
  const listed = await Promise.all(grants.map((grant) => grantJson(context, grant)));
  const columns = listed.some(({ price }) => price !== undefined) ? 4 : 3;
  const head = ["account", "may", "keys that begin with", "for"].slice(0, columns);
  const rows = listed.map(({ account, access, prefix, price }) =>
    [account, access, prefix, price ? priceText(price) : "free"].slice(0, columns),
  );
  context.output.answer({
    json: { grants: listed },
    text:
      rows.length === 0
        ? "No account may touch this cluster's keys; see `pyralog cluster grant --help`."
        : tableFromRows(head, rows),
  });
}

function grantNamed(
  context: Context,
  { account, prefix }: Pick<Named, "account" | "prefix">,
): Pick<etcd.AccountGrant, "account" | "prefix"> {
  const { address } = context.party(account, context.prefix);
  return { account: address, prefix: bytesFromText(prefix) };
}

async function grantJson(
  context: Context,
  { account, prefix, isReadOnly, price }: etcd.AccountGrant,
): Promise<Record<"account" | "prefix" | "access", string> & { readonly price?: PriceJson }> {
  return {
    account: context.spelled(account, context.prefix).address,
    prefix: shown(prefix),
    access: isReadOnly ? "read" : "read and write",
    ...(price && { price: (await import("./grant-price.ts")).priceToJson(context, price) }),
  };
}

function priceText({ display, payTo }: PriceJson): string {
  return `${display} a key, to ${payTo}`;
}

function keysText(prefix: string): string {
  return prefix === "" ? "all keys" : `the keys that begin with ${prefix}`;
}
