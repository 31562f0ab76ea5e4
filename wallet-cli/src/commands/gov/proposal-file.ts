/** A proposal file as the Cosmos SDK's `tx gov submit-proposal` takes it. */
import type { Any } from "@pyralog/chain/codec";
import { bech32FromBytes } from "@pyralog/chain/crypto";
import { moduleAddress } from "@pyralog/chain/execution";
import type { Chain, Coin } from "@pyralog/sdk/client";
import { amountsFromText, RenderError } from "@pyralog/sdk/text";
import { anyFromJson, knownMessage, knownType } from "@pyralog/sdk/words";
import { usage } from "@pyralog/sdk/context";
import { fieldsOf, isObject, parseJson, readInputFile } from "@pyralog/sdk/files";

export interface ProposalFile {
  readonly title: string;
  readonly summary: string;
  readonly metadata: string;
  readonly expedited: boolean;
  readonly messages: readonly Any[];
  /** Undefined if the file has no such field. */
  readonly deposit: readonly Coin[] | undefined;
}

const names = ["title", "summary", "messages", "deposit", "metadata", "expedited"];

/** @throws CommandError `USAGE`, JsonMappingError `MESSAGE_INVALID`, each naming the field */
export function readProposal(file: string, chain: Chain): ProposalFile {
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
    messages: messages.map((message: unknown, index) => {
      const json = withAuthority(message, chain);
      return anyFromJson({ json, known: knownType, path: `messages[${index}]` });
    }),
  };
}

/** The account that signs every message of a proposal. */
export function govAddress({ prefix }: Chain): string {
  return bech32FromBytes({ prefix, bytes: moduleAddress("gov") });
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

/** `authority` can have only one value, so a file may leave it out. */
function withAuthority(message: unknown, chain: Chain): unknown {
  if (!isObject(message) || (message["authority"] ?? "") !== "") return message;
  const hasField = knownMessage(String(message["@type"]))?.fields["authority"] !== undefined;
  return hasField ? { ...message, authority: govAddress(chain) } : message;
}
