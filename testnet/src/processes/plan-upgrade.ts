/**
 * A local network that an earlier version made gets what this one brings. All its nodes are here
 * and stand still, so the height can be planned for them: it lies beyond what any has signed.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Upgrade } from "@pyralog/chain/execution";
import { createHeight, parseGenesis } from "@pyralog/chain/types";
import { missingUpgrades } from "@pyralog/node/validator/app";
import {
  heightSignedIn,
  homePaths,
  loadUpgrades,
  nodesOfNetworkHome,
  saveUpgrades,
} from "@pyralog/node/config";

/** Room to see the chain go on as it was. */
const heightsAhead = 3n;

/** Answers with what was planned now; what was planned before stays. */
export function planUpgrades(home: string): readonly Upgrade[] {
  const homes = nodesOfNetworkHome(home).map((name) => homePaths(join(home, name)));
  const [first] = homes;
  if (first === undefined) return [];
  const genesis = parseGenesis(readFileSync(first.genesis, "utf8"));
  const before = loadUpgrades(first.upgrades);
  // What is wrong with either is told by the nodes, file by file.
  if (genesis.kind === "refused" || before.kind === "refused") return [];
  const names = missingUpgrades(genesis.value, before.value);
  if (names.length === 0) return [];
  const signed = homes.map((paths) => heightSignedIn(paths.home));
  const latest = [...signed, ...before.value.map(({ height }) => height)].reduce(
    (highest, height) => (height > highest ? height : highest),
    0n,
  );
  const planned = names.map((name, index) => ({
    name,
    height: createHeight(latest + heightsAhead * BigInt(index + 1)),
  }));
  for (const { upgrades } of homes) saveUpgrades(upgrades, [...before.value, ...planned]);
  return planned;
}
