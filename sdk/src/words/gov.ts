import { upgradeWires } from "@pyralog/chain/modules";
import { authMsgUpdateParamsWire, consensusMsgUpdateParamsWire } from "@pyralog/chain/codec";
import { govWires } from "@pyralog/governance/gov";
import { membershipWires } from "@pyralog/governance/membership";
import { mintWires } from "@pyralog/governance/mint";
import { withPoint } from "@pyralog/chain/proto-json";
import { coinsText, sentence, type Sentence } from "./sentence.ts";

export const optionNames: ReadonlyMap<number, string> = new Map([
  [govWires.voteOption.yes, "yes"],
  [govWires.voteOption.abstain, "abstain"],
  [govWires.voteOption.no, "no"],
  [govWires.voteOption.noWithVeto, "veto"],
]);

const optionText = (option: number): string => optionNames.get(option) ?? `option ${option}`;

const statusText: ReadonlyMap<number, string> = new Map([
  [membershipWires.clusterStatus.admitted, "admits"],
  [membershipWires.clusterStatus.suspended, "suspends"],
  [membershipWires.clusterStatus.expelled, "expels"],
]);

/** Describes governance messages, and those that only a proposal can execute. */
export const govSentences: readonly Sentence[] = [
  sentence(
    govWires.submitWire,
    ({ title, initialDeposit }, speaker) =>
      `proposes ${JSON.stringify(title)} with a deposit of ${coinsText(initialDeposit, speaker)}`,
  ),
  sentence(
    govWires.depositMessageWire,
    ({ proposalId, amount }, speaker) =>
      `deposits ${coinsText(amount, speaker)} for proposal ${proposalId}`,
  ),
  sentence(
    govWires.voteMessageWire,
    ({ proposalId, option }) => `votes ${optionText(option)} on proposal ${proposalId}`,
  ),
  sentence(govWires.voteWeightedWire, ({ proposalId, options }) => {
    const parts = options.map(({ option, weight }) => `${weight} ${optionText(option)}`);
    return `votes ${parts.join(", ")} on proposal ${proposalId}`;
  }),
  sentence(govWires.legacyContentWire, () => "adopts a text proposal, which changes nothing"),
  sentence(
    govWires.oldSubmitWire,
    ({ initialDeposit }, speaker) =>
      `proposes a text with a deposit of ${coinsText(initialDeposit, speaker)}`,
  ),
  sentence(
    govWires.oldDepositMessageWire,
    ({ proposalId, amount }, speaker) =>
      `deposits ${coinsText(amount, speaker)} for proposal ${proposalId}`,
  ),
  sentence(
    govWires.oldVoteWire,
    ({ proposalId, option }) => `votes ${optionText(option)} on proposal ${proposalId}`,
  ),
  sentence(govWires.oldVoteWeightedWire, ({ proposalId, options }) => {
    const parts = options.map(({ option, weight }) => `${withPoint(weight)} ${optionText(option)}`);
    return `votes ${parts.join(", ")} on proposal ${proposalId}`;
  }),
  sentence(govWires.cancelWire, ({ proposalId }) => `takes back proposal ${proposalId}`),
  sentence(govWires.updateParamsWire, () => "changes how people vote"),
  sentence(mintWires.updateParamsWire, () => "changes how fast the supply grows"),
  sentence(authMsgUpdateParamsWire, () => "changes the limits and the gas of transactions"),
  sentence(consensusMsgUpdateParamsWire, () => "changes the parameters of consensus"),
  sentence(
    upgradeWires.softwareUpgradeWire,
    ({ plan }) => `plans the upgrade ${JSON.stringify(plan.name)} for height ${plan.height}`,
  ),
  sentence(upgradeWires.cancelUpgradeWire, () => "calls off the planned upgrade"),
  sentence(membershipWires.joinWire, ({ name }) => `asks to join as ${JSON.stringify(name)}`),
  sentence(membershipWires.leaveWire, () => "leaves the network with its cluster"),
  sentence(membershipWires.setAgentWire, ({ agent }) =>
    agent === ""
      ? "lets nobody answer for its cluster any more"
      : `lets ${agent} answer for its cluster`,
  ),
  sentence(
    membershipWires.setStatusWire,
    ({ operator, status }) => `${statusText.get(status) ?? "changes"} the cluster of ${operator}`,
  ),
  sentence(
    membershipWires.updateParamsWire,
    ({ params }) =>
      (params.admission === membershipWires.admission.open
        ? "opens the network to everybody who has stake"
        : "lets only admitted clusters validate") +
      (params.identityWorkBits === 0
        ? ""
        : `, with ${params.identityWorkBits} bits of identity work for new clusters`),
  ),
];
