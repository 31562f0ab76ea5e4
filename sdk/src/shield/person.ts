/** The owner of the notes that a call uses. */
import type { NoteCipher, ShieldedKeys } from "@pyralog/circuits/notes";
import type { Chain } from "#client";
import type { Reader } from "./scan.ts";

export interface ShieldedPerson {
  readonly chain: Chain;
  readonly name: string;
  readonly keys: ShieldedKeys;
  readonly cipher: NoteCipher;
  readonly reader: Reader;
}
