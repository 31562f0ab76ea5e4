/** The columns of `table create --infer`. */
import type { etcd } from "@pyralog/chain/codec";
import { inferColumns, onNode, type DataNode } from "@pyralog/sdk/data";
import { plain } from "@pyralog/sdk/text";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { needs, sayNotices, type Named } from "./request.ts";

export async function proposeColumns(
  context: Context,
  { node, prefix }: { readonly node: DataNode; readonly prefix: string },
): Promise<readonly etcd.TableColumn[]> {
  const proposal = await inferColumns((method) => node.call(method, { prefix }));
  sayNotices(context, proposal.warnings);
  if (proposal.columns.length > 0) return proposal.columns;
  const found = proposal.records === 0n ? "no records" : "no fields that can be columns";
  throw usage(`${prefix} has ${found}; give the columns instead of --infer`);
}

/** For a dry run. The text is what `table create` takes, so that the user can edit it. */
export async function showProposal(
  context: Context,
  words: Named & { readonly prefix: string },
): Promise<void> {
  const columns = await onNode(context, {
    place: words,
    needs: needs.read,
    work: (node) => proposeColumns(context, { node, prefix: words.prefix }),
  });
  const texts = columns.map(({ name, type, isNotNull }) => {
    const written = /^\w+$/.test(name) ? name : `"${name.replaceAll('"', '""')}"`;
    return `${plain(written)} ${type}${isNotNull ? " not null" : ""}`;
  });
  context.output.answer({
    json: { dryRun: true, columns: columns.map((column) => ({ ...column })) },
    text: `would create the table ${words.name} (--dry-run):\n${texts.join(", ")}`,
  });
}
