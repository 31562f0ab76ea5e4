/** Why a log is not anchored, and what to do about it. */
import type { etcd } from "@pyralog/chain/codec";

export type Problem = Pick<etcd.HistoryAnchoring, "problem" | "reason" | "remedy">;

const declare =
  "declare it in public with `pyralog history break PREFIX --reason TEXT --from OPERATOR`";
const restore = `restore a backup that has all anchored changes, or ${declare}`;

export const rolledBack: Problem = {
  problem: "rolled-back",
  reason: "the log is shorter than its anchored head",
  remedy: restore,
};

export const rewritten: Problem = {
  problem: "rewritten",
  reason: "the log does not begin with its anchored head",
  remedy: restore,
};

export const missing: Problem = {
  problem: "missing",
  reason: "the chain has anchors of a log that the cluster lacks",
  remedy:
    "restore a backup that has it, or declare the loss in public with " +
    "`pyralog history break --log ID --reason TEXT`",
};

export const noAgentKey: Problem = {
  problem: "no-agent",
  reason: "this node has no agent key",
  remedy: "give every member the cluster's config/agent_key.json, and restart it",
};

export const agentUnnamed: Problem = {
  problem: "no-agent",
  reason: "no registered cluster names this node's agent",
  remedy: "restore config/agent_key.json, or name this agent with `pyralog cluster agent`",
};

export const noModule: Problem = {
  problem: "no-upgrade",
  reason: "the chain has no module for anchors",
  remedy: "pass the upgrade `recovery`",
};

export function noFunds(agent: string): Problem {
  const remedy = `send coins to ${agent}`;
  return { problem: "no-funds", reason: "the agent has too few coins for the fees", remedy };
}

export function refusedBy(reason: string): Problem {
  return { problem: "refused", reason, remedy: "check the node's chain; the agent tries again" };
}
