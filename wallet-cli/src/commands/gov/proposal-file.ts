/** A proposal file as the Cosmos SDK's `tx gov submit-proposal` takes it. */
import type { Chain, Coin } from "@pyralog/sdk/client";
import { amountsFromText, RenderError } from "@pyralog/sdk/text";
import { messagesFromJson, type ProposalDraft } from "@pyralog/sdk/governance";
import { usage } from "@pyralog/sdk/context";
import { fieldsOf, parseJson, readInputFile } from "@pyralog/sdk/files";

const names = ["title", "summary", "messages", "deposit", "metadata", "expedited"];

/** @throws CommandError `USAGE`, JsonMappingError `MESSAGE_INVALID`, each naming the field */
export function readProposal(file: string, chain: Chain): ProposalDraft {
  const fields = fieldsOf(parseJson(readInputFile(file), file), { place: file, names });
  const textAt = (name: string): string => {
    const value = fields[name] ?? "";
    if (typeof value === "string") return value;
    throw usage(`${file}: ${name} must be a text`);
  };
  const [messages, expedited] = [fields["messages"] ?? [], fields["expedited"] ?? false];
  if (!Array.isArray(messages)) throw usage(`${file}: messages must be a list`);
  if (typeof expedited !== "boolean") {
    throw usage(`${file}: expedited must be true or false, without quotes`);
  }
  if (textAt("title") === "") {
    throw usage(`${file}: write {"title": "…", "summary": "…", "messages": [{"@type": "/…"}]}`);
  }
  const hasDeposit = (fields["deposit"] ?? undefined) !== undefined;
  return {
    title: textAt("title"),
    summary: textAt("summary"),
    metadata: textAt("metadata"),
    expedited,
    deposit: hasDeposit ? depositFrom(textAt("deposit"), { file, chain }) : undefined,
    messages: messagesFromJson(messages, chain),
  };
}

/** As in the SDK, an empty string means no deposit. */
function depositFrom(
  text: string,
  { file, chain }: { readonly file: string; readonly chain: Chain },
): readonly Coin[] {
  try {
    const coins = text.trim() === "" ? [] : amountsFromText(text, chain.denominations);
    return coins.filter(({ amount }) => amount > 0n);
  } catch (error) {
    if (!(error instanceof RenderError)) throw error;
    throw usage(`${file}: deposit: ${error.message}`);
  }
}
