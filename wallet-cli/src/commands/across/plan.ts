/** A cross-cluster transaction as the user wrote it, in options or in a file. */
import { readTextFile } from "@pyralog/sdk/files";
import { usage } from "@pyralog/sdk/context";
import { readStep, stepsFromText, Words, type Step } from "@pyralog/sdk/across";

interface PlannedPart {
  /** The cluster's name or operator address. */
  readonly cluster: string;
  readonly steps: readonly Step[];
}

export interface Plan {
  readonly parts: readonly PlannedPart[];
  readonly payments: readonly { readonly to: string; readonly amount: string }[];
  readonly shielded: Plan["payments"];
}

export interface Typed {
  /** Alternating clusters and steps. */
  readonly at: readonly string[];
  /** Alternating recipients and amounts. */
  readonly pay: readonly string[];
  readonly payShielded: readonly string[];
  readonly paidAt: string | undefined;
  readonly file: string | undefined;
}

/** @throws CommandError `USAGE` */
export function planFrom({ at, pay, payShielded, paidAt, file }: Typed): Plan {
  const fromFile = planFromText(file === undefined ? "" : textIn(file));
  const parts = pairs(at, '--at takes a cluster and its steps: --at c0 "put /stock/7 sold"');
  const payments = pairs(pay, "--pay takes a recipient and an amount: --pay bob 5pyr");
  const shielded = pairs(payShielded, "--pay-shielded takes a shielded address and an amount");
  const plan = {
    parts: [
      ...fromFile.parts,
      ...parts.map(([cluster, steps]) => ({ cluster, steps: stepsFromText(steps) })),
    ],
    payments: [...fromFile.payments, ...payments.map(([to, amount]) => ({ to, amount }))],
    shielded: [...fromFile.shielded, ...shielded.map(([to, amount]) => ({ to, amount }))],
  };
  if (plan.shielded.length > 1) throw usage("a transaction has one shielded payment");
  if (paidAt !== undefined && plan.shielded.length === 0)
    throw usage("--paid-at needs --pay-shielded");
  if (plan.parts.length === 0) {
    throw usage('say what each cluster is to do: --at c0 "put /stock/7 sold", or --file FILE');
  }
  const idle = plan.parts.find(({ steps }) => steps.length === 0);
  if (idle !== undefined) throw usage(`${idle.cluster} has nothing to do`);
  return plan;
}

function pairs(texts: readonly string[], remedy: string): readonly (readonly [string, string])[] {
  if (texts.length % 2 !== 0) throw usage(remedy);
  return texts.flatMap((first, index) => {
    const second = texts[index + 1];
    return index % 2 === 0 && second !== undefined ? [[first, second] as const] : [];
  });
}

function textIn(file: string): string {
  try {
    return readTextFile(file);
  } catch (cause) {
    throw usage(`--file ${file} cannot be read: ${String(cause)}`);
  }
}

/** `at CLUSTER` begins a part, and `pay WHO AMOUNT` may appear between any two steps. */
function planFromText(text: string): Plan {
  const words = new Words(text);
  const parts: { readonly cluster: string; readonly steps: Step[] }[] = [];
  const payments: Plan["payments"][number][] = [];
  const shielded: typeof payments = [];
  while (!words.isAtEnd) {
    const word = words.next("a step");
    if (word === "at") parts.push({ cluster: words.next("at CLUSTER"), steps: [] });
    else if (word === "pay" || word === "pay-shielded") {
      const [to, amount] = [words.next(`${word} WHO AMOUNT`), words.next(`${word} WHO AMOUNT`)];
      (word === "pay" ? payments : shielded).push({ to, amount });
    } else {
      const part = parts.at(-1);
      if (part === undefined)
        throw usage(`the file begins with at CLUSTER, not "${word.slice(0, 40)}"`);
      part.steps.push(readStep(word, words));
    }
  }
  return { parts, payments, shielded };
}
