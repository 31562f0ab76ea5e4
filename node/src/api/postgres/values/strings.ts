/** Booleans, text, bytes and UUIDs. */
import { textOf } from "../fields.ts";
import { PostgresError } from "../postgres-error.ts";
import { plainText, type Format } from "./format.ts";

export const boolean: Format = {
  fromJson: (value) => (value === true ? "t" : "f"),
  toBinary: (written) => Uint8Array.of(Number(written === "t")),
  fromBinary: (reader) => (reader.letter() === "\0" ? "f" : "t"),
  toParameter: (written) => written.replace(/^on$/i, "true").replace(/^off$/i, "false"),
};

export const text: Format = {
  fromJson(value) {
    const written = plainText(value);
    if (!written.includes("\0")) return written;
    // Clients in C would cut the value short without a word.
    throw new PostgresError("characterNotInRepertoire", "PostgreSQL's text cannot hold a NUL").with(
      {
        hint: "Select the value as bytes, with encode(…), or remove it: replace(…, chr(0), '').",
      },
    );
  },
  toBinary: (written) => Buffer.from(written),
  fromBinary: (reader) => textOf(reader.bytes()),
};

/** Only as a parameter. Its binary form starts with a version. */
export const jsonb: Format = {
  ...text,
  fromBinary(reader) {
    if (reader.letter() !== "\u0001") throw reader.malformed();
    return text.fromBinary(reader);
  },
};

/** DuckDB writes a byte as `\xFF` or as an ASCII character; PostgreSQL has one `\x` for all. */
export const bytea: Format = {
  fromJson(value) {
    const latin1 = plainText(value).replaceAll(/\\x(\w\w)/g, (_, hex: string) =>
      String.fromCodePoint(Number.parseInt(hex, 16)),
    );
    return `\\x${Buffer.from(latin1, "latin1").toString("hex")}`;
  },
  toBinary: (written) => Buffer.from(written.slice(2), "hex"),
  fromBinary: (reader) => `\\x${reader.bytes().toString("hex")}`,
  toParameter(written) {
    const isHex = /^\\x[\da-f]*$/i.test(written) && written.length % 2 === 0;
    if (!isHex && written.includes("\\")) {
      throw new PostgresError("invalidTextRepresentation", String.raw`write bytea as \x and hex`);
    }
    const hex = isHex ? written.slice(2) : Buffer.from(written).toString("hex");
    return hex.replaceAll(/../g, String.raw`\x$&`);
  },
};

export const uuid: Format = {
  fromJson: plainText,
  toBinary: (written) => Buffer.from(written.replaceAll("-", ""), "hex"),
  fromBinary: (reader) =>
    reader
      .bytes(16)
      .toString("hex")
      .replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-"),
};
