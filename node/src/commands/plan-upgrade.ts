/**
 * `pyralogd upgrade plan`: writes down what the operators of a chain agreed on outside of it. Each
 * of them needs the same file before that height comes.
 */
import { createHeight } from "@pyralog/chain/types";
import { checkGenesis, missingUpgrades } from "#validator/app";
import { ConfigError, heightSignedIn, loadNode, saveUpgrades, type Mistake } from "#config";

export interface UpgradePlan {
  readonly home: string;
  readonly name: string;
  /** As it was written. */
  readonly height: string;
}

const heightMax = 2n ** 63n - 1n;

/** Answers with what is left to do. @throws ConfigError; nothing is written then. */
export function planUpgrade(plan: UpgradePlan): string {
  const { home, name } = plan;
  const { config, genesis, upgrades } = loadNode({ home, environment: process.env, checkGenesis });
  const { paths } = config;
  const signed = heightSignedIn(home);
  // What has not begun yet may still be put off.
  const others = upgrades.filter((one) => one.name !== name || one.height <= signed);
  refuseName(name, missingUpgrades(genesis, others));
  const latest = others.reduce((most, one) => (one.height > most ? one.height : most), signed);
  const height = createHeight(heightFrom(plan.height, latest + 1n));
  saveUpgrades(paths.upgrades, [...others, { name, height }]);
  return [
    `The upgrade "${name}" begins at height ${height}: ${paths.upgrades}`,
    "Every node of the chain needs this file: copy it to them, and restart each before then.",
  ].join("\n");
}

function refuseName(name: string, missing: readonly string[]): void {
  const [first] = missing;
  if (name === first) return;
  const remedy =
    first === undefined
      ? "there is nothing to plan: the chain has all that this version can bring"
      : `plan "${first}" first`;
  refuse({ key: "name", value: name, problem: "is not what this chain lacks next", remedy });
}

function heightFrom(text: string, least: bigint): bigint {
  const height = /^\d{1,19}$/.test(text) ? BigInt(text) : 0n;
  if (height >= least && height <= heightMax) return height;
  const problem = "the chain cannot begin an upgrade there";
  const remedy = `write a height from ${least} on that no node will have reached`;
  return refuse({ key: "--height", value: text, problem, remedy });
}

function refuse(mistake: Omit<Mistake, "code" | "file">): never {
  throw new ConfigError([{ code: "VALUE_INVALID", file: "command line", ...mistake }]);
}
