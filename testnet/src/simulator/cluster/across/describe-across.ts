import { Violation } from "#checkers";
import type { AcrossSeedOptions } from "./across-options.ts";
import type { AcrossSeedResult } from "./run-across-seed.ts";

export function describeAcrossOptions(options: AcrossSeedOptions): string {
  const { seed, clusters, payers, answersLostPerMille, cluster } = options;
  const { members, splits, faults } = cluster;
  const size = `${clusters} clusters of ${members}, ${payers} payers, ${splits} splits`;
  return `seed ${seed}: ${size}, ${answersLostPerMille} ‰ of answers lost, ${faults.join(" ")}`;
}

export function describeAcrossFailure(result: AcrossSeedResult): string {
  const { options, violation, simulatedMs } = result;
  const what = violation instanceof Violation ? violation.message : (violation?.stack ?? "");
  const mode = options.isShielded ? "--across --shields" : "--across";
  return [
    describeAcrossOptions(options),
    `broken after ${(simulatedMs / 1000).toFixed(1)} simulated seconds: ${what}`,
    `replay with: npm run sim -- ${mode} --seed ${options.seed}`,
  ].join("\n");
}
