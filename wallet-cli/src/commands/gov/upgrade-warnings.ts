import { ChainError } from "@pyralog/chain/base";
import type { Any } from "@pyralog/chain/codec";
import type { UpgradeStatus } from "@pyralog/chain/execution";
import { upgradeWires } from "@pyralog/chain/modules";
import { fetchUpgradeStatus, type Rpc } from "@pyralog/sdk/client";
import { plain } from "@pyralog/sdk/text";

interface Plan {
  readonly name: string;
  readonly height: bigint;
}

/** Checks plans against the node's upgrades. An unknown name may belong to a later release. */
export async function upgradeWarnings(
  rpc: Rpc,
  messages: readonly Any[],
): Promise<readonly string[]> {
  const plans = messages.flatMap(planIn);
  if (plans.length === 0) return [];
  const status = await fetchUpgradeStatus(rpc);
  const problems =
    status === undefined
      ? ["the upgrade's name is unchecked: that takes a newer node, and no --verify."]
      : plans.flatMap((plan) => problemsOf(plan, status));
  const several = plans.length > 1 ? ["a chain has one plan, so only the last one counts."] : [];
  return [...problems, ...several].map((problem) => plain(`Warning: ${problem}`));
}

function planIn({ typeUrl, value }: Any): readonly Plan[] {
  const wire = upgradeWires.timedSoftwareUpgradeWire;
  if (typeUrl !== `/${wire.name}`) return [];
  try {
    return [wire.decode(value).plan];
  } catch (error) {
    // The chain rejects a malformed message anyway.
    if (error instanceof ChainError) return [];
    throw error;
  }
}

function problemsOf(plan: Plan, status: UpgradeStatus): readonly string[] {
  const { voted } = status;
  const problems = [nameProblem(plan, status)];
  if (plan.height <= status.height) {
    problems.push(`height ${plan.height} has passed, so the proposal would fail.`);
  }
  if (voted !== undefined && voted.name !== plan.name) {
    problems.push(
      `if it passes before height ${voted.height}, it cancels the planned upgrade "${voted.name}".`,
    );
  }
  return problems.filter((problem) => problem !== undefined);
}

function nameProblem({ name, height }: Plan, status: UpgradeStatus): string | undefined {
  const { known, lacking, agreed } = status;
  const isAgreed = (one: string): boolean =>
    agreed.some((plan) => plan.name === one && plan.height < height);
  const next = lacking.find((one) => !isAgreed(one));
  if (name === next) return undefined;
  const instead = next === undefined ? "" : ` The chain's next upgrade is "${next}".`;
  if (!known.includes(name)) {
    return (
      `this node's release has no upgrade "${name}". Unless a later release has exactly that ` +
      `name, the chain halts at height ${height}.${instead}`
    );
  }
  if (!lacking.includes(name)) return `the upgrade "${name}" is done already.${instead}`;
  if (isAgreed(name))
    return `the operators have planned "${name}" for an earlier height.${instead}`;
  return `the upgrade "${name}" is out of order.${instead}`;
}
