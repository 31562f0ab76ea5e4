/** `pyralog data find`: the records of a table that meet conditions. */
import type { etcd } from "@pyralog/chain/codec";
import type { JsonObject } from "@pyralog/chain/types";
import {
  createProgress,
  findPages,
  onNode,
  recordsText,
  shown,
  type DataNode,
  type DataPlace,
} from "@pyralog/sdk/data";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { recordJson } from "../data/records.ts";
import { needs } from "./request.ts";

export interface FindWords extends DataPlace {
  readonly table: string;
  readonly conditions: readonly string[];
  readonly limit: string | undefined;
  readonly revision: string | undefined;
}

/** Text is printed as it arrives; `--json` prints one object at the end. */
export async function findRecords(context: Context, words: FindWords): Promise<void> {
  const { output } = context;
  const request = {
    table: words.table,
    conditions: words.conditions.map(conditionFrom),
    limit: Number(countFrom("--limit", words.limit)),
    revision: countFrom("--revision", words.revision),
    misfitsOnly: false,
  };
  const progress = createProgress(output, "Read");
  const records: JsonObject[] = [];
  const indexes = new Set<string>();
  let [found, examined, revision] = [0, 0, ""];
  const work = async (node: DataNode): Promise<void> => {
    for await (const page of findPages(node, request)) {
      const lines = page.kvs.map(({ key, value }) => `${shown(key)} = ${shown(value)}`);
      if (output.json) records.push(...page.kvs.map(recordJson));
      else output.tell({ json: {}, text: lines.join("\n") });
      [found, examined] = [found + page.kvs.length, examined + page.examined];
      revision = String(page.header?.revision ?? 0n);
      indexes.add(page.index);
      if (found === 0 || output.json) progress({ done: examined });
    }
  };
  await onNode(context, { place: words, needs: needs.read, work });
  const ways = [...indexes].map((index) => (index === "" ? "a scan" : `the index on ${index}`));
  const index = [...indexes].find((one) => one !== "") ?? null;
  output.answer({ json: { records, revision, examined, index }, text: "" });
  if (output.json) return;
  const read = `read ${examined.toLocaleString("en-US")} by ${ways.join(" and ")}`;
  output.say(`${recordsText(found)} at revision ${revision}; ${read}`);
}

/** Spaces around the operator are dropped, and so are quotes around the value. */
function conditionFrom(text: string): etcd.FindCondition {
  const [, quoted, word, operator = "", value = ""] =
    /^\s*(?:"([^"]+)"|([^\s<>=!]+))\s*(<=|>=|!=|<>|==|[<>=])\s*(.*)$/s.exec(text) ?? [];
  const column = quoted ?? word;
  if (column === undefined) {
    throw usage('a condition is one argument, such as customer=ada or "total>=100"');
  }
  const usual = operator === "<>" ? "!=" : operator.replace("==", "=");
  return { column, operator: usual, value: value.replace(/^(["'])(.*)\1$/s, "$2") };
}

function countFrom(flag: string, text: string | undefined): bigint {
  if (text === undefined) return 0n;
  if (/^[1-9]\d{0,15}$/.test(text) && Number.isSafeInteger(Number(text))) return BigInt(text);
  throw usage(`${flag} is a positive whole number`);
}
