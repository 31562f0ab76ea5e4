/** `pyralog history break`. */
import { planBreak } from "@pyralog/sdk/anchors";
import { shown, type DataPlace } from "@pyralog/sdk/data";
import { plain } from "@pyralog/sdk/text";
import { operatorAddress } from "@pyralog/sdk/tx";
import type { Context } from "../context.ts";
import { act, actorOf } from "../tx/act.ts";
import { entriesText, keyFrom, onHistory } from "./request.ts";

export async function declareBreak(
  context: Context,
  words: DataPlace & { readonly prefix: string; readonly reason: string },
): Promise<void> {
  const { reason } = words;
  const [prefix, actor] = [keyFrom(words.prefix), await actorOf(context)];
  const cluster = operatorAddress(actor.bytes, actor.chain);
  const { message, log, sizeBefore, sizeKept } = await onHistory(context, {
    place: words,
    needs: `read on ${words.prefix}`,
    work: (port) => planBreak(port, { rpc: context.rpc, cluster, prefix, reason }),
  });
  const doing = [
    `declares for good that the log of ${plain(shown(log.prefix))} keeps only ${sizeKept} of ` +
      `${entriesText(sizeBefore)} that were anchored, because: ${JSON.stringify(reason)}`,
  ];
  const published = "the log's id (not its prefix), sizes and root, the reason";
  await act(context, { actor, messages: [message], doing, shown: published });
}
