/** `pyralog history log`. */
import type { JsonObject } from "@pyralog/chain/types";
import { rangeOf, type DataPlace, type Keys } from "@pyralog/sdk/data";
import { changesOf, type HistoryPort } from "@pyralog/sdk/history-log";
import type { Context } from "../context.ts";
import { changeJson, changeText, countFrom, keyFrom, onHistory } from "./request.ts";

export interface Words extends DataPlace, Keys {
  readonly revision: string | undefined;
  readonly limit: string | undefined;
}

/** Text is printed as it arrives; `--json` prints one object at the end. */
export async function showChanges(context: Context, words: Words): Promise<void> {
  const { output } = context;
  const asked = {
    ...rangeOf(words),
    key: keyFrom(words.key),
    revision: countFrom("--revision", words.revision),
    limit: countFrom("--limit", words.limit),
  };
  const changes: JsonObject[] = [];
  let count = 0;
  const work = async (port: HistoryPort): Promise<void> => {
    for await (const record of changesOf(port, asked)) {
      count++;
      if (output.json) changes.push(changeJson(record));
      else output.tell({ json: {}, text: changeText(record) });
    }
  };
  await onHistory(context, { place: words, needs: `read on ${words.key}`, work });
  output.answer({ json: { changes }, text: count === 0 ? "no changes are logged" : "" });
}
