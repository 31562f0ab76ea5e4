/** The transactions of governance. */
import type { Any } from "@pyralog/chain/codec";
import { moduleAddress } from "@pyralog/chain/execution";
import { govWires } from "@pyralog/governance/gov";
import { anyOf, coinToWire, nativeCall, type Action } from "#actions";
import { fetchVotingRules, type Chain, type Coin, type Rpc } from "#client";
import { usage } from "#context";
import { bech32FromAddress } from "#text";
import { anyFromJson, knownMessage, knownType, withoutPoint, withPoint } from "#words";
import { voteOptions } from "./votes.ts";

export interface ProposalDraft {
  readonly title: string;
  readonly summary: string;
  readonly metadata: string;
  readonly expedited: boolean;
  readonly messages: readonly Any[];
  /** Undefined for the minimum that starts the vote. */
  readonly deposit: readonly Coin[] | undefined;
}

/** The account that signs every message of a proposal. */
export function govAddress({ prefix }: Pick<Chain, "prefix">): string {
  return bech32FromAddress(moduleAddress("gov"), prefix);
}

/**
 * From protobuf's JSON form. `authority` can have only one value, so it may be left out.
 * @throws JsonMappingError `MESSAGE_INVALID` naming the field
 */
export function messagesFromJson(list: readonly unknown[], chain: Chain): readonly Any[] {
  return list.map((message, index) => {
    const at = (name: string): unknown => Reflect.get(Object(message), name);
    const hasField = knownMessage(String(at("@type")))?.fields["authority"] !== undefined;
    const lacks = hasField && (at("authority") ?? "") === "";
    const json: unknown = lacks ? { ...Object(message), authority: govAddress(chain) } : message;
    return anyFromJson({ json, known: knownType, path: `messages[${index}]` });
  });
}

export async function proposeAction(
  rpc: Rpc,
  { deposit, ...draft }: ProposalDraft & { readonly proposer: string },
): Promise<Action> {
  const spent = deposit ?? (await leastDeposit(rpc, draft.expedited));
  const value = { ...draft, initialDeposit: spent.map(coinToWire) };
  return { messages: [anyOf(govWires.submitWire, value)], spent };
}

async function leastDeposit(rpc: Rpc, isExpedited: boolean): Promise<readonly Coin[]> {
  const rules = await fetchVotingRules(rpc);
  const least = isExpedited ? rules.expeditedMinDeposit : rules.minDeposit;
  return least.map(({ denom, amount }) => ({ denom, amount: BigInt(amount) }));
}

/** From `yes`, or weighted: `yes=0.7,abstain=0.3`. @throws CommandError `USAGE` */
export function optionsFromText(text: string): readonly govWires.WeightedOption[] {
  const byName = new Map<string, number>(voteOptions);
  return text
    .toLowerCase()
    .split(",")
    .map((part) => {
      const [name = "", weight = "1"] = part.trim().split("=");
      const option = byName.get(name);
      if (option === undefined) {
        throw usage(`"${part}" is no vote; write ${[...byName.keys()].join(", ")}`);
      }
      return { option, weight: withPoint(withoutPoint(weight, name)) };
    });
}

export function voteAction(vote: {
  readonly id: bigint;
  readonly voter: string;
  readonly options: readonly govWires.WeightedOption[];
}): Action {
  const { id: proposalId, voter, options } = vote;
  const ballot = { proposalId, voter, metadata: "" };
  const [only, ...others] = options;
  if (only === undefined || others.length > 0 || only.weight !== "1") {
    return { messages: [anyOf(govWires.voteWeightedWire, { ...ballot, options })], spent: [] };
  }
  return {
    messages: [anyOf(govWires.voteMessageWire, { ...ballot, option: only.option })],
    spent: [],
    ethereum: nativeCall("vote(uint64,uint8)", [proposalId, BigInt(only.option)]),
  };
}

export function depositAction(deposit: {
  readonly id: bigint;
  readonly depositor: string;
  readonly coins: readonly Coin[];
}): Action {
  const { id: proposalId, depositor, coins } = deposit;
  const value = { proposalId, depositor, amount: coins.map(coinToWire) };
  return { messages: [anyOf(govWires.depositMessageWire, value)], spent: coins };
}

export function cancelAction(of: { readonly id: bigint; readonly proposer: string }): Action {
  const value = { proposalId: of.id, proposer: of.proposer };
  return { messages: [anyOf(govWires.cancelWire, value)], spent: [] };
}
