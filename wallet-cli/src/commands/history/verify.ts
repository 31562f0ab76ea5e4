/** `pyralog history verify`. */
import { hexFromBytes } from "@pyralog/chain/base";
import { checkHistoryProof, historyProofFromJson } from "@pyralog/chain/history";
import { verifyChange } from "@pyralog/sdk/anchors";
import { parseJson, readInputFile } from "@pyralog/sdk/files";
import type { Context } from "../context.ts";
import {
  anchoredJson,
  anchorJson,
  anchorText,
  breakLines,
  clusterText,
  operatorOf,
} from "./anchors.ts";
import { changeJson, changeText } from "./request.ts";

export async function verifyProofFile(
  context: Context,
  words: { readonly file: string; readonly cluster: string | undefined },
): Promise<void> {
  const { output, rpc } = context;
  const proof = historyProofFromJson(parseJson(readInputFile(words.file), words.file));
  checkHistoryProof(proof);
  const cluster = await operatorOf(context, words.cluster);
  const verified = await verifyChange(rpc, { proof, cluster });
  const { anchor, log, isAbandoned } = verified;
  const lines = [
    changeText(proof.record, "value left out"),
    `valid: ${await clusterText(context, log.cluster)} anchored it ${anchorText(anchor)}`,
    ...breakLines(verified),
    ...(isAbandoned
      ? ["ABANDONED: after a break, the log need not have this change any more"]
      : []),
  ];
  const change = changeJson(proof.record);
  const json = { valid: true, log: hexFromBytes(log.id), change, anchor: anchorJson(anchor) };
  output.answer({
    json: { ...json, ...anchoredJson(verified), isAbandoned },
    text: lines.join("\n"),
  });
  if (context.options.trust !== undefined) return;
  output.say(`The anchor is as ${rpc.url} states it. To trust no node, add --trust HEIGHT:HASH.`);
}
