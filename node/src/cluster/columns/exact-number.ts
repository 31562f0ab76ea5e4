/** A decimal number as its digits, so that no step rounds it. */
export interface ExactNumber {
  readonly isNegative: boolean;
  /** Without leading and trailing zeros; empty for zero. */
  readonly digits: string;
  /** The number is 0.`digits` times ten to this power. */
  readonly exponent: number;
}

const numberPattern = /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d{1,4}))?$/;
const zero = 0x30;

export function parseExactNumber(text: string): ExactNumber | undefined {
  const [, sign, whole = "", fraction = "", power = "0"] = numberPattern.exec(text) ?? [];
  const all = whole + fraction;
  if (all === "") return undefined;
  let [start, end] = [0, all.length];
  while (start < end && all.charCodeAt(start) === zero) start++;
  while (end > start && all.charCodeAt(end - 1) === zero) end--;
  if (start === end) return { isNegative: false, digits: "", exponent: 0 };
  const exponent = whole.length - start + Number(power);
  return { isNegative: sign === "-", digits: all.slice(start, end), exponent };
}

/** With exactly `scale` decimal places. The number must not have more. */
export function fixedFromExact(number: ExactNumber, scale: number): string {
  const { isNegative, digits, exponent } = number;
  const all = digits.padEnd(exponent + scale, "0").padStart(scale + 1, "0");
  const fixed = scale === 0 ? all : `${all.slice(0, -scale)}.${all.slice(-scale)}`;
  return isNegative ? `-${fixed}` : fixed;
}
