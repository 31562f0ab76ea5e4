/** `pyralog gov list | show | tally | params`: proposals and their tallies. */
import type { Json } from "@pyralog/chain/types";
import { jsonFromAny, knownType } from "@pyralog/sdk/words";
import { govWires } from "@pyralog/governance/gov";
import { fetchProposal, fetchProposals, fetchVotingRules, type Chain } from "@pyralog/sdk/client";
import { displayFromAmount, paragraphs, plain } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import { fetchStanding, proposalFrom, type Tally } from "@pyralog/sdk/governance";
import type { Context } from "../context.ts";
import { messageLines } from "./message-lines.ts";
import { fetchRollupRules } from "./rollup-rules.ts";
import { upgradeWarnings } from "./upgrade-warnings.ts";
import { idFromText } from "./vote.ts";

const titleMax = 40;
const barWidth = 40;

function statusOf(proposal: govWires.Proposal): string {
  return proposalFrom(proposal).status;
}

function endOf(proposal: govWires.Proposal): string {
  return proposalFrom(proposal).endsAt.toISOString().replace(".000Z", "Z");
}

export async function listProposals(context: Context): Promise<void> {
  await context.chain();
  const proposals = (await fetchProposals(context.rpc)).toReversed();
  context.output.answer({
    json: {
      proposals: proposals.map((proposal) => ({
        id: proposal.id.toString(),
        title: proposal.title,
        status: statusOf(proposal),
        ends: endOf(proposal),
      })),
    },
    text:
      proposals.length === 0
        ? "Nobody has proposed anything yet."
        : tableFromRows(
            ["id", "status", "ends", "title"],
            proposals.map((proposal) => [
              proposal.id.toString(),
              statusOf(proposal),
              endOf(proposal),
              plain(proposal.title).slice(0, titleMax),
            ]),
          ),
  });
}

function share(part: bigint, of: bigint): number {
  return of === 0n ? 0 : Number((part * 1_000_000n) / of) / 1_000_000;
}

/** A bar such as `█████·····|····`, with a mark at the threshold. */
function bar(value: number, mark: number): string {
  const filled = Math.round(Math.min(value, 1) * barWidth);
  const at = Math.min(Math.round(mark * barWidth), barWidth - 1);
  return Array.from({ length: barWidth }, (_, place) =>
    place === at ? "|" : place < filled ? "█" : "·",
  ).join("");
}

function percent(value: number): string {
  return `${(value * 100).toFixed(1)} %`.padStart(7);
}

/** `0.334000000000000000` → `33.4 %` */
function percentOf(part: string | number): string {
  return `${Number((Number(part) * 100).toFixed(2))} %`;
}

/** Shows the tally against the quorum, the pass threshold and the veto threshold. */
function standingLines(
  standing: Tally,
  by: { readonly rules: govWires.Params; readonly isExpedited: boolean },
): readonly string[] {
  const { yes, abstain, no, veto, bonded } = standing;
  const { rules, isExpedited } = by;
  const total = yes + abstain + no + veto;
  const rows = [
    ["turnout", share(total, bonded), Number(rules.quorum), "quorum"],
    [
      "yes",
      share(yes, total - abstain),
      Number(isExpedited ? rules.expeditedThreshold : rules.threshold),
      "threshold",
    ],
    ["veto", share(veto, total), Number(rules.vetoThreshold), "veto"],
  ] as const;
  return rows.map(([name, value, mark, what]) => {
    const needed = `${what} ${percentOf(mark)}`;
    return `${name.padEnd(8)}${bar(value, mark)} ${percent(value)}, ${needed}`;
  });
}

function standingJson(standing: Tally): { readonly [name: string]: string } {
  return Object.fromEntries(
    Object.entries(standing).map(([name, amount]: [string, bigint]) => [name, amount.toString()]),
  );
}

export async function showProposal(context: Context, text: string): Promise<void> {
  const chain = await context.chain();
  const id = idFromText(text);
  const [proposal, rules, standing] = await Promise.all([
    fetchProposal(context.rpc, id),
    fetchVotingRules(context.rpc),
    fetchStanding(context.rpc, id),
  ]);
  const carried: readonly Json[] = proposal.messages.map((any) => jsonFromAny(any, knownType));
  const isExpedited = proposal.expedited;
  const warnings = await upgradeWarnings(context.rpc, isOpen(proposal) ? proposal.messages : []);
  context.output.answer({
    json: {
      id: text,
      title: proposal.title,
      summary: proposal.summary,
      metadata: proposal.metadata,
      status: statusOf(proposal),
      failedReason: proposal.failedReason,
      proposer: proposal.proposer,
      expedited: isExpedited,
      deposit: proposal.totalDeposit.map((coin) => ({ ...coin })),
      ends: endOf(proposal),
      tally: standingJson(standing),
      messages: carried,
      ...(warnings.length === 0 ? {} : { warnings }),
    },
    text: [
      `${text}  ${plain(proposal.title)}`,
      `${statusOf(proposal)}, ${isOpen(proposal) ? "ends" : "ended"} ${endOf(proposal)}`,
      ...(proposal.failedReason === "" ? [] : [`failed: ${plain(proposal.failedReason)}`]),
      ...(isExpedited ? ["expedited"] : []),
      ...paragraphs(proposal.summary),
      ...(proposal.metadata === "" ? [] : [`metadata: ${plain(proposal.metadata)}`]),
      ...(proposal.status === govWires.proposalStatus.deposit
        ? depositLines(proposal, { rules, chain })
        : standingLines(standing, { rules, isExpedited })),
      ...(isOpen(proposal) ? [] : ["Turnout and limits are by today's stake and rules."]),
      ...doingLines(proposal, chain),
      ...warnings,
    ].join("\n"),
  });
}

function coinsText(coins: govWires.Params["minDeposit"], { denominations }: Chain): string {
  return coins
    .map(({ denom, amount }) => displayFromAmount({ denom, amount: BigInt(amount) }, denominations))
    .join(", ");
}

function depositLines(
  { id, totalDeposit, expedited }: govWires.Proposal,
  { rules, chain }: { readonly rules: govWires.Params; readonly chain: Chain },
): readonly string[] {
  const there = totalDeposit.length === 0 ? "nothing" : coinsText(totalDeposit, chain);
  const needed = coinsText(expedited ? rules.expeditedMinDeposit : rules.minDeposit, chain);
  return [
    `deposited: ${there} of the ${needed} that start the vote`,
    `Add to it with \`pyralog gov deposit ${id} AMOUNT\`.`,
  ];
}

function isOpen({ status }: govWires.Proposal): boolean {
  const { deposit, voting } = govWires.proposalStatus;
  return status === deposit || status === voting;
}

function doingLines(proposal: govWires.Proposal, chain: Chain): readonly string[] {
  if (proposal.messages.length === 0) return ["It is a text: nothing is carried out."];
  return [
    isOpen(proposal) ? "If it passes, the chain" : "It asked that the chain",
    ...messageLines(proposal.messages, chain),
  ];
}

export async function showTally(context: Context, text: string): Promise<void> {
  const chain = await context.chain();
  const standing = await fetchStanding(context.rpc, idFromText(text));
  const denom = chain.denominations[0]?.base ?? "apyr";
  context.output.answer({
    json: { id: text, ...standingJson(standing) },
    text: tableFromRows(
      ["vote", "stake"],
      Object.entries(standing).map(([name, amount]: [string, bigint]) => [
        name,
        displayFromAmount({ denom, amount }, chain.denominations),
      ]),
    ),
  });
}

export async function showRules(context: Context): Promise<void> {
  const chain = await context.chain();
  const rules = await fetchVotingRules(context.rpc);
  const coins = (list: govWires.Params["minDeposit"]): string => coinsText(list, chain);
  const json = {
    minDeposit: rules.minDeposit.map((coin) => ({ ...coin })),
    expeditedMinDeposit: rules.expeditedMinDeposit.map((coin) => ({ ...coin })),
    depositSeconds: rules.maxDepositPeriod.seconds.toString(),
    votingSeconds: rules.votingPeriod.seconds.toString(),
    expeditedVotingSeconds: rules.expeditedVotingPeriod.seconds.toString(),
    quorum: rules.quorum,
    threshold: rules.threshold,
    expeditedThreshold: rules.expeditedThreshold,
    vetoThreshold: rules.vetoThreshold,
  };
  const more = await fetchRollupRules(context.rpc, chain);
  const voting = tableFromRows(
    ["rule", "usual", "expedited"],
    [
      ["deposit", coins(rules.minDeposit), coins(rules.expeditedMinDeposit)],
      ["voting", `${json.votingSeconds} s`, `${json.expeditedVotingSeconds} s`],
      ["threshold", percentOf(rules.threshold), percentOf(rules.expeditedThreshold)],
      ["quorum", percentOf(rules.quorum), percentOf(rules.quorum)],
      ["veto", percentOf(rules.vetoThreshold), percentOf(rules.vetoThreshold)],
    ],
  );
  const text = [voting, ...more.tables].join("\n\n");
  context.output.answer({ json: { ...json, ...more.json }, text });
}
