/** The messages that a client sends after its login. */
import type { FieldReader } from "../fields.ts";
import { fatal, PostgresError, unsupported } from "../postgres-error.ts";
import type { Arguments, Formats } from "./effects.ts";

export type Request =
  | { readonly kind: "query"; readonly text: string }
  | {
      readonly kind: "parse";
      readonly name: string;
      readonly text: string;
      readonly oids: readonly number[];
    }
  | {
      readonly kind: "bind";
      readonly name: string;
      readonly statement: string;
      readonly arguments: Arguments;
    }
  | { readonly kind: "describe" | "close"; readonly isPortal: boolean; readonly name: string }
  | { readonly kind: "execute"; readonly name: string; readonly rowsMax: number }
  | { readonly kind: "flush" | "sync" };

/** @throws PostgresError */
export function decodeRequest(type: string, body: FieldReader): Request {
  switch (type) {
    case "Q":
      return body.end({ kind: "query", text: body.string() });
    case "P": {
      const [name, text] = [body.string(), body.string()];
      return body.end({ kind: "parse", name, text, oids: body.list(() => body.int32() >>> 0) });
    }
    case "B": {
      const [name, statement, formats] = [body.string(), body.string(), formatsFrom(body)];
      const values = body.list(() => body.value());
      const bound = { formats, values, resultFormats: formatsFrom(body) };
      return body.end({ kind: "bind", name, statement, arguments: bound });
    }
    case "D":
      return body.end({ kind: "describe", ...targetFrom(body) });
    case "C":
      return body.end({ kind: "close", ...targetFrom(body) });
    case "E": {
      const [name, rows] = [body.string(), body.int32()];
      return body.end({ kind: "execute", name, rowsMax: rows > 0 ? rows : Infinity });
    }
    case "H":
      return body.end({ kind: "flush" });
    case "S":
      return body.end({ kind: "sync" });
    case "F":
      throw unsupported("function calls by OID are not supported");
    default:
      throw fatal("protocolViolation", `invalid frontend message type ${type.charCodeAt(0)}`);
  }
}

function targetFrom(body: FieldReader): { readonly isPortal: boolean; readonly name: string } {
  const target = body.letter();
  if (target !== "P" && target !== "S") throw body.malformed();
  return { isPortal: target === "P", name: body.string() };
}

function formatsFrom(body: FieldReader): Formats {
  return body.list(() => {
    const code = body.int16();
    if (code === 0 || code === 1) return code === 1;
    throw new PostgresError("invalidParameterValue", `unsupported format code: ${code}`);
  });
}
