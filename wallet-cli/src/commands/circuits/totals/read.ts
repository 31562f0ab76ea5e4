/** `pyralog proof verify` of a total, and `proof commitments`. They ask no cluster. */
import type { JsonObject } from "@pyralog/chain/types";
import { plain } from "@pyralog/sdk/text";
import {
  listTotalCommitments,
  verifyTotal,
  type PublishedTotal,
  type TotalCommitment,
} from "@pyralog/sdk/totals";
import { tableFromRows } from "#render";
import type { Context } from "../../context.ts";
import { readProofFile } from "./files.ts";

export async function verifyTotalFile(
  context: Context,
  asked: { readonly file: string; readonly owners: string | undefined },
): Promise<void> {
  const content = readProofFile(asked.file);
  const names = asked.owners?.split(",");
  const owners = names && (await Promise.all(names.map((name) => addressOf(context, name))));
  const total = await verifyTotal(context, { content, owners });
  const { chainId, field, count, sum, commitments } = total;
  context.output.answer({
    json: { valid: true, ...total, commitments: commitments.map(commitmentJson) },
    text: [
      "The proof is valid.",
      `Records  ${count.toLocaleString("en-US")}`,
      `Field    ${plain(field)}`,
      `Sum      ${sum}`,
      `Committed on ${chainId}:`,
      tableOf(commitments),
    ].join("\n"),
  });
}

export async function listTotals(context: Context, account: string): Promise<void> {
  const all = await listTotalCommitments(context, await addressOf(context, account));
  context.output.answer({
    json: { commitments: all.map(commitmentJson) },
    text: all.length === 0 ? "The account has committed to no total." : tableOf(all),
  });
}

export function commitmentJson(commitment: TotalCommitment): JsonObject {
  return { ...commitment, revision: String(commitment.revision) };
}

async function addressOf(context: Context, name: string): Promise<string> {
  const { prefix } = await context.chain();
  return context.spelled(context.party(name.trim(), prefix).address, prefix).address;
}

function tableOf(commitments: readonly PublishedTotal[]): string {
  const head = ["owner", "prefix", "field", "records", "missing", "amounts", "revision", "time"];
  const rows = commitments.map((each) => [
    each.owner,
    plain(JSON.stringify(each.prefix)),
    plain(each.field),
    String(each.count),
    String(each.missing),
    each.signed ? "signed" : "not negative",
    String(each.revision),
    each.time,
  ]);
  return tableFromRows(head, rows);
}
