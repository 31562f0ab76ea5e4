/** Shows an unknown message's field numbers, with a guess at their contents. */
import { ChainError, hexFromBytes, textFromBytes } from "@pyralog/chain/base";
import { Reader } from "@pyralog/chain/codec";

const shownMax = 80;
const fieldsMax = 32;

export function fieldsText(bytes: Uint8Array): string {
  try {
    return `{${fieldsIn(bytes).join(", ")}}`;
  } catch (error) {
    if (!(error instanceof ChainError)) throw error;
    return hexFromBytes(bytes).slice(0, shownMax);
  }
}

function fieldsIn(bytes: Uint8Array): readonly string[] {
  const reader = new Reader(bytes);
  const fields: string[] = [];
  while (!reader.atEnd) {
    const tag = reader.tag();
    const [number, wireType] = [Math.floor(tag / 8), tag % 8];
    if (fields.length === fieldsMax) return [...fields, "…"];
    if (wireType === 0) fields.push(`${number}: ${reader.uint64()}`);
    else if (wireType === 2) fields.push(`${number}: ${contentText(reader.bytes())}`);
    else {
      reader.skip(wireType);
      fields.push(`${number}: …`);
    }
  }
  return fields;
}

/** Shows valid text as text, and anything else as bytes. */
function contentText(bytes: Uint8Array): string {
  try {
    const text = textFromBytes(bytes);
    // oxlint-disable-next-line no-control-regex -- what holds them is no text for people
    if (!/[\u0000-\u0008\u000e-\u001f]/.test(text)) return JSON.stringify(text.slice(0, shownMax));
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
  }
  return `0x${hexFromBytes(bytes).slice(0, shownMax)}`;
}
