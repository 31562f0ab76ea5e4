/** How the bytes of keys and values are written in JSON and in text. */
import { base64FromBytes, bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { usage } from "#context";
import type { Fields } from "#files";

/** `place` names the field. @throws CommandError `USAGE` */
export function bytesFromBase64Field(text: string, place: string): Uint8Array {
  const bytes = Buffer.from(text, "base64");
  if (bytes.toString("base64") === text) return bytes;
  throw usage(`${place} is not base64 with padding`);
}

/** The text of the field `name`, or the bytes of `nameBase64`. */
export function bytesAt(
  fields: Fields,
  at: { readonly name: string; readonly place: string },
): Uint8Array {
  const { name, place } = at;
  const [field, other] = [name, `${name}Base64`].filter((each) => each in fields);
  if (field === undefined || other !== undefined) {
    throw usage(`${place}: write either ${name} or ${name}Base64`);
  }
  const text = fields[field];
  if (typeof text !== "string") throw usage(`${place}: ${field} must be a text in quotes`);
  if (field !== name) return bytesFromBase64Field(text, `${place}: ${field}`);
  if (text.isWellFormed()) return bytesFromText(text);
  throw usage(`${place}: ${field} has half of a surrogate pair; write bytes as ${name}Base64`);
}

/** Valid text goes in field `name`, other bytes in `nameBase64`. */
export function bytesJson(name: string, bytes: Uint8Array): Readonly<Record<string, string>> {
  const text = textIn(bytes);
  return text === undefined ? { [`${name}Base64`]: base64FromBytes(bytes) } : { [name]: text };
}

export function shown(bytes: Uint8Array): string {
  return textIn(bytes) ?? `base64:${base64FromBytes(bytes)}`;
}

export function textIn(bytes: Uint8Array): string | undefined {
  try {
    return textFromBytes(bytes);
  } catch {
    return undefined;
  }
}
