/** Parses one cluster's steps: `if /order/7 = open put /order/7 paid`. Line breaks are spaces. */
import type { Step } from "@pyralog/sdk/across";

export function wordsOfStep(step: Step): string {
  switch (step.kind) {
    case "put":
      return `writes ${step.key} = ${step.value}`;
    case "get":
      return `reads ${step.key}`;
    case "del":
      return `deletes ${step.key}`;
    case "equal":
      return `only if ${step.key} = ${step.value}`;
    case "missing":
      return `only if there is no ${step.key}`;
    case "exists":
      return `only if there is a ${step.key}`;
  }
}
