/** Sends some random actions through a grant, and has another actor pay the fees of some. */
import { StakeAuthorization } from "cosmjs-types/cosmos/staking/v1beta1/authz";
import { alice, coins, type AnyMessage, type Person } from "@pyralog/testnet/kit";
import { anyOf, unit } from "./a-staked-chain.ts";
import {
  allow,
  basic,
  exec,
  generic,
  grant,
  periodic,
  sendLimit,
  sendUrl,
} from "./grants/granting.ts";
import { actors, type Action } from "./random-actions.ts";

/** The next actor holds one's grants and one's allowance. */
const granteeOf = (index: number): Person => actors[(index + 1) % actors.length] ?? alice;

/** Allowances that outlast every story, since a transaction with a refused fee is in no block. */
export function allowanceOf(from: Person, index: number): AnyMessage {
  const kinds = [basic(100n * unit, 10n ** 10n), periodic({ each: 100n * unit, seconds: 5n })];
  return allow([from, granteeOf(index)], kinds[index % kinds.length] ?? basic());
}

interface Sending {
  readonly messages: readonly AnyMessage[];
  readonly signers: readonly Person[];
  readonly payer?: string;
  readonly granter?: string;
}

/** A third of the actions are granted and executed in one transaction, at the granter's cost. */
export function sendingOf(
  { who, other, part }: Action,
  own: { from: Person; message: AnyMessage },
): Sending {
  const { from, message } = own;
  if ((other + part) % 3 !== 0) return { messages: [message], signers: [from] };
  const grantee = granteeOf(who);
  const terms = { ...termsFor(message.typeUrl), ...(part % 2 === 0 ? { until: 10n ** 10n } : {}) };
  const messages = [grant([from, grantee], terms), exec(grantee, message)];
  return { messages, signers: [from, grantee], payer: grantee.address, granter: from.address };
}

function termsFor(typeUrl: string): AnyMessage {
  if (typeUrl === sendUrl) return sendLimit(unit);
  if (!typeUrl.endsWith(".MsgDelegate")) return generic(typeUrl);
  return anyOf(StakeAuthorization, { authorizationType: 1, maxTokens: coins(40n * unit)[0] });
}
