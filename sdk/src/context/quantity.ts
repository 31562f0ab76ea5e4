/** Parses numbers with a unit, such as durations. */
import { usage } from "./command-error.ts";

export const durations = {
  units: new Map(Object.entries({ ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 })),
  example: "a duration such as 500ms, 30s, 5m, 12h or 7d",
};

/** Returns zero, which leaves the limit unchanged, if no text is given. */
export function quantityFrom(
  text: string | undefined,
  kind: { readonly units: ReadonlyMap<string, number>; readonly example: string },
): number {
  if (text === undefined) return 0;
  const [, number = "0", unit = ""] = /^(\d{1,15}(?:\.\d{1,6})?) ?([a-zA-Z]*)$/.exec(text) ?? [];
  const quantity = Math.round(Number(number) * (kind.units.get(unit) ?? 0));
  if (quantity > 0 && Number.isSafeInteger(quantity)) return quantity;
  throw usage(`"${text.slice(0, 40)}" is not ${kind.example}`);
}
