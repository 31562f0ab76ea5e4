/** `pyralog history break`. */
import { hexFromBytes } from "@pyralog/chain/base";
import { planBreak, planLoss } from "@pyralog/sdk/anchors";
import { usage } from "@pyralog/sdk/context";
import { shown, type DataPlace } from "@pyralog/sdk/data";
import { plain } from "@pyralog/sdk/text";
import { operatorAddress } from "@pyralog/sdk/tx";
import type { Context } from "../context.ts";
import { act, actorOf } from "../tx/act.ts";
import { entriesText, keyFrom, onHistory } from "./request.ts";

export async function declareBreak(
  context: Context,
  words: DataPlace &
    Readonly<Record<"prefix" | "log", string | undefined>> & { readonly reason: string },
): Promise<void> {
  const { reason, prefix, log: id } = words;
  if ((prefix === undefined) === (id === undefined))
    throw usage("name either a prefix or --log ID");
  const actor = await actorOf(context);
  const asked = { rpc: context.rpc, cluster: operatorAddress(actor.bytes, actor.chain), reason };
  const { message, log, sizeBefore, sizeKept } = await onHistory(context, {
    place: words,
    needs: `read on ${prefix ?? "a logged prefix"}`,
    work: (port) =>
      id === undefined
        ? planBreak(port, { ...asked, prefix: keyFrom(prefix ?? "") })
        : planLoss(port, { ...asked, log: id }),
  });
  const name = id === undefined ? `of ${plain(shown(log.prefix))}` : hexFromBytes(log.id);
  const doing = [
    `declares for good that the log ${name} keeps only ${sizeKept} of ` +
      `${entriesText(sizeBefore)} that were anchored, because: ${JSON.stringify(reason)}`,
  ];
  const published = "the log's id (not its prefix), sizes and root, the reason";
  await act(context, { actor, messages: [message], doing, shown: published });
}
