import { authz, feegrant, type Any, type Message, type MessageValue } from "@pyralog/chain/codec";
import { timeFromWire, timeToRfc3339 } from "@pyralog/chain/types";
import { coinsText, sentence, type Sentence, type Speaker } from "./sentence.ts";
import { fieldsText } from "./unknown.ts";

type Timestamp = Parameters<typeof timeFromWire>[0];

/** What an unlimited grant allows, where the type's name would not tell a holder. */
const powers: ReadonlyMap<string, string> = new Map([
  ["MsgSend", "send all of its coins to anybody"],
  ["MsgMultiSend", "send all of its coins to anybody"],
  ["MsgVote", "vote in its name"],
  ["MsgVoteWeighted", "cast weighted votes in its name"],
  ["MsgWithdrawDelegatorReward", "withdraw its rewards"],
  ["MsgSetWithdrawAddress", "redirect its rewards to any address"],
  ["MsgGrantAllowance", "let anybody spend all of its coins on fees"],
  ["MsgSubmit", "pay any amount, and use its keys in every cluster, in cross-cluster transactions"],
]);
const stakeVerbs: ReadonlyMap<number, readonly [string, string]> = new Map([
  [authz.stakeAction.delegate, ["delegate", "to"]],
  [authz.stakeAction.undelegate, ["undelegate", "from"]],
  [authz.stakeAction.redelegate, ["redelegate", "to"]],
  [authz.stakeAction.cancelUnbondingDelegation, ["cancel the unbonding of", "from"]],
]);
/** A block may hold anything, so the chain's own limit does not bound the nesting. */
const depthMax = 4;

/** The field that names a message's signer is the first of these that it has. */
const signerFields = `fromAddress delegatorAddress voter proposer depositor granter grantee sender
  signer owner operator agent from validatorAddress validatorAddr`.split(/\s+/);

/** The parameters describe nested messages. */
export function grantSentences(nested: {
  readonly wordsOf: (message: Any, speaker: Speaker) => string;
  readonly typeOf: (typeUrl: string) => Message<object> | undefined;
}): readonly Sentence[] {
  const { wordsOf, typeOf } = nested;
  const signerOf = ({ typeUrl, value }: Any): string => {
    const fields = new Map<string, unknown>(Object.entries(typeOf(typeUrl)?.decode(value) ?? {}));
    const signer = signerFields.map((name) => fields.get(name)).find(Boolean);
    return typeof signer === "string" ? signer : "a granter";
  };
  return [
    sentence(
      authz.msgGrantWire,
      ({ grantee, grant }, speaker) => `lets ${grantee} ${authorizationWords(grant, speaker)}`,
    ),
    sentence(
      authz.msgRevokeWire,
      ({ grantee, msgTypeUrl }) => `no longer lets ${grantee} send ${msgTypeUrl} in its name`,
    ),
    sentence(authz.msgExecWire, ({ msgs }, speaker) => {
      const { depth = 0 } = speaker;
      if (depth === depthMax) return `executes ${msgs.length} more deeply nested messages`;
      const inner = { ...speaker, depth: depth + 1 };
      return msgs
        .map((each) => `on behalf of ${signerOf(each)}, ${wordsOf(each, inner)}`)
        .join("; and ");
    }),
    sentence(
      feegrant.msgGrantWire,
      ({ grantee, allowance }, speaker) =>
        `pays the fees of ${grantee}: ${allowanceWords(allowance, speaker)}`,
    ),
    sentence(feegrant.msgRevokeWire, ({ grantee }) => `stops paying the fees of ${grantee}`),
    sentence(feegrant.msgPruneWire, () => "deletes expired fee allowances"),
  ];
}

/** What the grantee may do, as an infinitive: `send up to 5 PYR to anybody, until …`. */
export function authorizationWords(grant: authz.Grant, speaker: Speaker): string {
  return `${permission(grant.authorization, speaker)}, ${until(grant.expiration)}`;
}

function permission(packed: Any, speaker: Speaker): string {
  const generic = unpack(authz.genericWire, packed);
  if (generic !== undefined) {
    const power = powers.get(generic.msg.slice(generic.msg.lastIndexOf(".") + 1));
    return `${power ?? "send this message in its name, without limit"} (${generic.msg})`;
  }
  const send = unpack(authz.sendWire, packed);
  if (send !== undefined) {
    const to = send.allowList.length > 0 ? send.allowList.join(" or ") : "anybody";
    return `send up to ${coinsText(send.spendLimit, speaker)} of its coins to ${to}`;
  }
  const stake = unpack(authz.stakeWire, packed);
  return stake === undefined
    ? `use ${packed.typeUrl} ${fieldsText(packed.value)}`
    : staking(stake, speaker);
}

function staking(stake: MessageValue<typeof authz.stakeWire>, speaker: Speaker): string {
  const { maxTokens, allowList, denyList, authorizationType: type } = stake;
  const amount = maxTokens ? `up to ${coinsText([maxTokens], speaker)}` : "any amount";
  const [allowed, denied] = [allowList?.address ?? [], denyList?.address ?? []];
  const except = denied.length > 0 ? ` except ${denied.join(" and ")}` : "";
  const validators = allowed.length > 0 ? allowed.join(" or ") : `any validator${except}`;
  const [verb, preposition] = stakeVerbs.get(type) ?? ["stake", "with"];
  return `${verb} ${amount} of its coins ${preposition} ${validators}`;
}

/** `up to 5 PYR in all, until …` */
export function allowanceWords(packed: Any, speaker: Speaker): string {
  const filtered = unpack(feegrant.allowedMsgWire, packed);
  if (filtered === undefined) return limitWords(packed, speaker);
  const types = filtered.allowedMessages.join(" and ");
  const note = types === `/${authz.msgExecWire.name}` ? ", with any message inside" : "";
  return `${limitWords(filtered.allowance, speaker)}, only for ${types}${note}`;
}

function limitWords(packed: Any, speaker: Speaker): string {
  const periodic = unpack(feegrant.periodicWire, packed);
  const basic = periodic?.basic ?? unpack(feegrant.basicWire, packed);
  if (basic === undefined) return `${packed.typeUrl} ${fieldsText(packed.value)}`;
  const { spendLimit, expiration } = basic;
  const total =
    spendLimit.length > 0 ? `up to ${coinsText(spendLimit, speaker)} in all` : "no total limit";
  if (periodic === undefined) return `${total}, ${until(expiration)}`;
  const { period, periodSpendLimit, periodCanSpend, periodReset } = periodic;
  const each = `up to ${coinsText(periodSpendLimit, speaker)} every ${period.seconds} s`;
  // The first period's budget is independent of the limit, and may be larger.
  const first =
    periodReset.seconds > 0n
      ? ` (${coinsText(periodCanSpend, speaker)} left ${until(periodReset)})`
      : "";
  return `${each}${first}, ${total}, ${until(expiration)}`;
}

function until(time: Timestamp | undefined): string {
  return time === undefined ? "until revoked" : `until ${timeToRfc3339(timeFromWire(time))}`;
}

export function unpack<Value>(wire: Message<Value>, { typeUrl, value }: Any): Value | undefined {
  return typeUrl === `/${wire.name}` ? wire.decode(value) : undefined;
}
