/** A result as stable JSON and as text. */
import type { JsonObject } from "@pyralog/chain/types";

export interface Result {
  readonly json: JsonObject;
  readonly text: string;
}
