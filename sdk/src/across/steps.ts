/** Parses one cluster's steps: `if /order/7 = open put /order/7 paid`. Line breaks are spaces. */
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { usage } from "#context";

export type Step =
  | { readonly kind: "put"; readonly key: string; readonly value: string }
  | { readonly kind: "get"; readonly key: string }
  | { readonly kind: "del"; readonly key: string }
  | { readonly kind: "equal"; readonly key: string; readonly value: string }
  | { readonly kind: "missing"; readonly key: string }
  | { readonly kind: "exists"; readonly key: string };

export class Words {
  readonly #words: readonly string[];
  #at = 0;

  /** @throws CommandError `USAGE` on an unmatched quote */
  constructor(text: string) {
    this.#words = Array.from(text.matchAll(/"([^"]*)"|'([^']*)'|(\S+)/g), (match) => {
      const [, double, single, bare = ""] = match;
      if (/^["']/.test(bare)) throw usage(`a quote is open before ${bare.slice(1, 40)}`);
      return double ?? single ?? bare;
    });
  }

  get isAtEnd(): boolean {
    return this.#at === this.#words.length;
  }

  /** @throws CommandError `USAGE` naming what is missing */
  next(what: string): string {
    const word = this.#words[this.#at];
    if (word === undefined) throw usage(`the end comes too early: write ${what}`);
    this.#at++;
    return word;
  }
}

export function stepsFromText(text: string): readonly Step[] {
  const words = new Words(text);
  const steps: Step[] = [];
  while (!words.isAtEnd) steps.push(readStep(words.next("a step"), words));
  return steps;
}

/** @throws CommandError `USAGE` */
export function readStep(verb: string, words: Words): Step {
  switch (verb) {
    case "put":
      return { kind: verb, key: words.next("put KEY VALUE"), value: words.next("put KEY VALUE") };
    case "get":
    case "del":
      return { kind: verb, key: words.next(`${verb} KEY`) };
    case "if":
      return readCondition(words);
    default:
      throw usage(`"${verb.slice(0, 40)}" is no step; write put, get, del or if`);
  }
}

function readCondition(words: Words): Step {
  const forms = "if KEY = VALUE, if KEY missing, or if KEY exists";
  const key = words.next(forms);
  const relation = words.next(forms);
  if (relation === "=") return { kind: "equal", key, value: words.next(forms) };
  if (relation === "missing" || relation === "exists") return { kind: relation, key };
  throw usage(`"${relation.slice(0, 40)}" compares nothing; write ${forms}`);
}

/** @throws CommandError `USAGE` if a cluster would reject the transaction */
export function txnFromSteps(steps: readonly Step[]): etcd.TxnRequest {
  const written = steps.filter(({ kind }) => kind === "put" || kind === "del");
  const keys = new Set(written.map(({ key }) => key));
  if (steps.some(({ key }) => key === "")) throw usage("a key has at least one character");
  if (keys.size < written.length) throw usage("write or delete each key once");
  return {
    compare: steps.flatMap((step) => compareOf(step) ?? []),
    success: steps.flatMap((step) => operationOf(step) ?? []),
    failure: [],
  };
}

function operationOf(step: Step): etcd.RequestOp | undefined {
  const none = etcd.requestOpWire.empty();
  const key = bytesFromText(step.key);
  switch (step.kind) {
    case "put": {
      const value = bytesFromText(step.value);
      return { ...none, requestPut: { ...etcd.putRequestWire.empty(), key, value } };
    }
    case "get":
      return { ...none, requestRange: { ...etcd.rangeRequestWire.empty(), key } };
    case "del":
      return { ...none, requestDeleteRange: { ...etcd.deleteRangeRequestWire.empty(), key } };
    case "equal":
    case "missing":
    case "exists":
      return undefined;
  }
}

function compareOf(step: Step): etcd.Compare | undefined {
  const { equal, greater } = etcd.compareResult;
  const compare = { ...etcd.compareWire.empty(), key: bytesFromText(step.key) };
  switch (step.kind) {
    case "equal": {
      const value = bytesFromText(step.value);
      return { ...compare, result: equal, target: etcd.compareTarget.value, value };
    }
    // A missing key has create revision 0.
    case "missing":
      return { ...compare, result: equal, target: etcd.compareTarget.create };
    case "exists":
      return { ...compare, result: greater, target: etcd.compareTarget.create };
    case "put":
    case "get":
    case "del":
      return undefined;
  }
}
