import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";

export function dealIdFrom(text: string): bigint {
  if (/^[1-9]\d{0,17}$/.test(text)) return BigInt(text);
  throw usage(`"${text.slice(0, 40)}" is no deal's number; \`pyralog storage status\` lists them`);
}

export function assertWaitsForBlock({ options: { wait = "block" } }: Context): void {
  if (wait !== "block") throw usage("this command goes on after its block: leave --wait out");
}
