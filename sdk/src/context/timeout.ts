import { durations, quantityFrom } from "./quantity.ts";

const example = "a duration for --timeout, such as 30s or 5m";

/** Reads `--timeout`. A number without a unit is seconds. @throws CommandError `USAGE` */
export function timeoutMsFrom(text: string): number {
  return quantityFrom(text, { units: new Map([...durations.units, ["", 1000]]), example });
}
