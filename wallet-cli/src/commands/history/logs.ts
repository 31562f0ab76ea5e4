/** `pyralog history enable | list`. */
import { hexFromBytes } from "@pyralog/chain/base";
import { createProgress, rootRole, shown, type DataPlace } from "@pyralog/sdk/data";
import { enableHistory, historyMethods } from "@pyralog/sdk/history-log";
import { plain } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import type { Context } from "../context.ts";
import { isDryRun } from "../data/on-node.ts";
import { entriesText, keyFrom, logJson, onHistory } from "./request.ts";

export async function enableLog(
  context: Context,
  words: DataPlace & { readonly prefix: string },
): Promise<void> {
  const prefix = keyFrom(words.prefix);
  if (isDryRun(context, `log every change under ${words.prefix}`)) return;
  const progress = createProgress(context.output, "Logged");
  const log = await onHistory(context, {
    place: words,
    needs: rootRole,
    work: (port) => enableHistory(port, { prefix, report: ({ size }) => progress({ done: size }) }),
  });
  const id = hexFromBytes(log.id);
  const text = `${words.prefix} is logged: ${entriesText(log.size)} in the log ${id}`;
  context.output.answer({ json: { log: logJson(log) }, text });
}

export async function listLogs(context: Context, place: DataPlace): Promise<void> {
  const { logs, unreachable, anchoring } = await onHistory(context, {
    place,
    needs: "read on a logged prefix",
    work: (port) => port.call(historyMethods.list, {}),
  });
  for (const shard of unreachable) {
    context.output.say(`warning: the shard ${plain(shard)} does not answer; its logs are missing`);
  }
  const hasShards = logs.some(({ shard }) => shard !== "");
  const standings = new Map(anchoring.map((one) => [hexFromBytes(one.id), one]));
  const rows = logs.map(({ prefix, size, bytes, state, id, shard }) => [
    plain(shown(prefix)),
    size.toLocaleString("en-US"),
    standings.get(hexFromBytes(id))?.size.toLocaleString("en-US") ?? "-",
    bytes.toLocaleString("en-US"),
    state,
    hexFromBytes(id),
    ...(hasShards ? [shard] : []),
  ]);
  const heads = [
    "prefix",
    "entries",
    "anchored",
    "bytes",
    "state",
    "id",
    ...(hasShards ? ["shard"] : []),
  ];
  const none =
    unreachable.length === 0
      ? "no logs that you may read; `pyralog history enable` starts one"
      : "no logs that you may read on the shards that answer";
  const text = rows.length === 0 ? none : tableFromRows(heads, rows);
  const problems = [...standings].flatMap(([id, { problem, reason, remedy }]) => {
    const log = logs.find((one) => hexFromBytes(one.id) === id);
    const name = log === undefined ? `the log ${id}` : shown(log.prefix);
    return problem === "" ? [] : [plain(`${name} cannot be anchored: ${reason}; ${remedy}`)];
  });
  const anchors = [...standings].map(([id, standing]) => Object.assign({}, standing, { id }));
  context.output.answer({
    json: { logs: logs.map(logJson), unreachable, anchoring: anchors },
    text: [text, ...problems].join("\n"),
  });
}
