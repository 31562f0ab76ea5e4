import type { Target } from "../../../fuzz/target.ts";
import { guarded } from "./planted.ts";

export function createTarget(): Target {
  return guarded(() => {
    const begun = process.threadCpuUsage();
    while (process.threadCpuUsage(begun).user < 150_000);
  });
}
