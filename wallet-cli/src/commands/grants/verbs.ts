/** `pyralog authz` and `pyralog feegrant`. */
import type { Any } from "@pyralog/chain/codec";
import type { JsonObject } from "@pyralog/chain/types";
import { durations, quantityFrom, usage } from "@pyralog/sdk/context";
import { fieldsOf, parseJson, readInputFile } from "@pyralog/sdk/files";
import * as grants from "@pyralog/sdk/grants";
import { amountFromText, plain, pyr } from "@pyralog/sdk/text";
import { accountOf } from "@pyralog/sdk/tx";
import { anyFromJson, knownType } from "@pyralog/sdk/words";
import type { Context } from "../context.ts";
import { act, actorOf } from "../tx/act.ts";

type Flags = Readonly<Record<string, string | undefined>>;

export function grantPermission(context: Context, asked: Flags): Promise<void> {
  const { grantee = "", permission = "" } = asked;
  return send(context, {
    grantee,
    async messagesOf(parties) {
      const lists = { allow: asked["allow"]?.split(","), deny: asked["deny"]?.split(",") };
      const terms = { permission, ...lists, ...boundsOf(asked) };
      return grants.grantMessages(parties, await grants.withAddresses(context, terms));
    },
  });
}

export function revokePermission(context: Context, asked: Flags): Promise<void> {
  const { grantee = "", permission = "" } = asked;
  return send(context, {
    grantee,
    messagesOf: (parties) => grants.revokeMessages(context.rpc, { ...parties, permission }),
  });
}

export async function executeFile(context: Context, file: string): Promise<void> {
  if (context.options.onBehalfOf === undefined) throw usage("name the granter: --on-behalf-of");
  const fields = fieldsOf(parseJson(readInputFile(file), file), {
    place: file,
    names: ["messages"],
  });
  const list = fields["messages"];
  if (!Array.isArray(list) || list.length === 0) {
    throw usage(`${file}: write {"messages": [{"@type": "/…"}]}`);
  }
  const messages = list.map((json: unknown, index) =>
    anyFromJson({ json, known: knownType, path: `messages[${index}]` }),
  );
  await act(context, { actor: await actorOf(context), messages });
}

export function grantFees(context: Context, asked: Flags): Promise<void> {
  const { grantee = "", period: length, periodLimit, messages } = asked;
  if ((length === undefined) !== (periodLimit === undefined)) {
    throw usage("--period and --period-limit go together");
  }
  const seconds = quantityFrom(length, durations) / 1000;
  const period = periodLimit === undefined ? undefined : { seconds, limit: limitOf(periodLimit) };
  const terms = { ...boundsOf(asked), period, messages: messages?.split(",") };
  return send(context, { grantee, messagesOf: (to) => [grants.allowanceMessage(to, terms)] });
}

export function revokeFees(context: Context, grantee: string): Promise<void> {
  return send(context, { grantee, messagesOf: (to) => [grants.revokeAllowanceMessage(to)] });
}

export async function listDelegated(
  context: Context,
  {
    kind,
    account,
  }: { readonly kind: "grants" | "allowances"; readonly account?: string | undefined },
): Promise<void> {
  const address = await accountOf(context, account ?? context.fromName());
  const fetchAll = kind === "grants" ? grants.fetchGrants : grants.fetchAllowances;
  const all: readonly (grants.Grant | grants.Allowance)[] = await fetchAll(context.rpc, address);
  const lines = all.map(({ granter, grantee, description }) =>
    kind === "grants"
      ? `${granter} lets ${grantee} ${description}`
      : `${granter} pays the fees of ${grantee}: ${description}`,
  );
  context.output.answer({
    json: { address, [kind]: all.map(toJson) },
    text:
      all.length > 0
        ? lines.map(plain).join("\n")
        : `${address} has given and received no ${kind}.`,
  });
}

function toJson({ limit, expires, ...rest }: grants.Grant | grants.Allowance): JsonObject {
  const bounds = { limit: limit?.toString() ?? null, expires: expires?.toISOString() ?? null };
  if (!("period" in rest)) return { ...rest, ...bounds };
  const period = rest.period && { ...rest.period, limit: rest.period.limit.toString() };
  return { ...rest, ...bounds, period: period ?? null };
}

async function send(
  context: Context,
  work: {
    readonly grantee: string;
    readonly messagesOf: (parties: grants.Parties) => Promise<readonly Any[]> | readonly Any[];
  },
): Promise<void> {
  const actor = await actorOf(context);
  const grantee = await accountOf(context, work.grantee);
  const messages = await work.messagesOf({ granter: actor.address, grantee });
  await act(context, { actor, messages });
}

function boundsOf({ limit, expires }: Flags): Pick<grants.GrantTerms, "limit" | "expires"> {
  return {
    limit: limit === undefined ? undefined : limitOf(limit),
    expires: expires === undefined ? undefined : expiryOf(expires),
  };
}

function limitOf(text: string): bigint {
  const { denom, amount } = amountFromText(text, [pyr]);
  if (denom === pyr.base) return amount;
  throw usage(`write the limit in pyr or ${pyr.base}`);
}

function expiryOf(text: string): Date {
  const isTime = /^\d{4}-\d\d-\d\d(?:T[\d:]+Z)?$/.test(text);
  const date = new Date(text);
  // `Date` rolls 30 February over into March.
  if (isTime && date.getTime() > 0 && date.toISOString().startsWith(text.slice(0, 10))) return date;
  const example = "a duration such as 30d, or a time such as 2030-01-31T12:00:00Z";
  return new Date(Date.now() + quantityFrom(text, { ...durations, example }));
}
