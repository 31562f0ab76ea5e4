/** The download of a storage deal's ciphertext, beside CometBFT's methods. */
import { base64FromBytes, type Result } from "@pyralog/chain/base";
import { storageLimits } from "@pyralog/chain/modules";
import type { JsonObject } from "@pyralog/chain/types";
import { refusal } from "#api/http";
import type { DealPart } from "#federation/storage";
import { chunk, invalid, text } from "./argument.ts";
import type { Route } from "./route.ts";

export type ReadDealPart = (part: DealPart) => Promise<Result<Uint8Array, string>>;

export function storageMethods(read: ReadDealPart): Readonly<Record<string, Route>> {
  const bind: Route["bind"] = (take) => {
    const [id, copy, written] = [take("id", chunk), take("copy", text), take("part", text)];
    if (copy !== "offer" && copy !== "replica") throw invalid("copy must be offer or replica");
    const part = written === "index" ? written : Number(/^\d{1,4}$/.exec(written)?.[0]);
    if (part !== "index" && !(part < storageLimits.segmentsMax)) {
      throw invalid(`part must be index, or a segment's number below ${storageLimits.segmentsMax}`);
    }
    const run = async (): Promise<JsonObject> => {
      const found = await read({ id, copy, part });
      if (found.kind === "refused") throw refusal(found.error);
      return { data: base64FromBytes(found.value) };
    };
    return { cacheable: false, run };
  };
  return { storage_part: { names: ["id", "copy", "part"], bind } };
}
