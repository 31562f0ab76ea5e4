import type { Output } from "#context";

const sayEveryMs = 1000;

export function recordsText(count: number | bigint): string {
  return `${count.toLocaleString("en-US")} ${Number(count) === 1 ? "record" : "records"}`;
}

/** Returns a function that prints progress to standard error, at most once a second. */
export function createProgress(
  output: Output,
  verb: string,
): (count: { readonly done: number; readonly total?: number }) => void {
  let said = performance.now();
  return ({ done, total }) => {
    const now = performance.now();
    if (now - said < sayEveryMs) return;
    said = now;
    const rest =
      total === undefined
        ? ""
        : ` of ${total.toLocaleString("en-US")} (${Math.floor((100 * done) / total)} %)`;
    output.say(`${verb} ${recordsText(done)}${rest}.`);
  };
}
