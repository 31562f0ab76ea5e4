/** `pyralog cluster grant | revoke | grants`: key access for cross-cluster transactions. */
import { bytesFromText, equalBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { grantMethods, onNode, shown, type DataNode, type DataPlace } from "@pyralog/sdk/data";
import { tableFromRows } from "#render";
import type { Context } from "../context.ts";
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
  { account, prefix, isReadOnly, ...place }: Named & { readonly isReadOnly: boolean },
): Promise<void> {
  const grant = { ...grantNamed(context, { account, prefix }), isReadOnly, price: undefined };
  const work = async (node: DataNode): Promise<unknown> => node.call(grantMethods.grant, { grant });
  const json = grantJson(context, grant);
  if (isDryRun(context, `grant ${json.account} ${json.access} access to ${keysText(prefix)}`))
    return;
  await onNode(context, { place, work });
  context.output.answer({
    json,
    text: `${json.account} may ${json.access} ${keysText(prefix)} of this cluster`,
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
  const listed = grants.map((grant) => grantJson(context, grant));
  const rows = listed.map(({ account, access, prefix }) => [account, access, prefix]);
  context.output.answer({
    json: { grants: listed },
    text:
      rows.length === 0
        ? "No account may touch this cluster's keys; see `pyralog cluster grant --help`."
        : tableFromRows(["account", "may", "keys that begin with"], rows),
  });
}

function grantNamed(
  context: Context,
  { account, prefix }: Pick<Named, "account" | "prefix">,
): Pick<etcd.AccountGrant, "account" | "prefix"> {
  const { address } = context.party(account, context.prefix);
  return { account: address, prefix: bytesFromText(prefix) };
}

function grantJson(
  context: Context,
  { account, prefix, isReadOnly }: etcd.AccountGrant,
): { readonly account: string; readonly prefix: string; readonly access: string } {
  return {
    account: context.spelled(account, context.prefix).address,
    prefix: shown(prefix),
    access: isReadOnly ? "read" : "read and write",
  };
}

function keysText(prefix: string): string {
  return prefix === "" ? "all keys" : `the keys that begin with ${prefix}`;
}
