/** Describes the state that a proposal would change, by name where possible. */
import { equalBytes, hexFromBytes } from "@pyralog/chain/base";
import { bytes, message, string, type Any } from "@pyralog/chain/codec";
import type { Tried } from "@pyralog/sdk/client";
import { bech32FromAddress, plain } from "@pyralog/sdk/text";
import { fieldsText, jsonFromAny, knownType } from "@pyralog/sdk/words";
import { exactAmount } from "../format.ts";
import { chain } from "./head.ts";

export interface ChangeRow {
  readonly what: string;
  readonly before: string;
  readonly after: string;
}

type Change = Tried["changes"][number];

/** Every module's `MsgUpdateParams` has this shape, and the module stores `params` as it is. */
const updateWire = message("MsgUpdateParams", { authority: string(1), params: bytes(2) });

export function describeChange(change: Change, messages: readonly Any[]): readonly ChangeRow[] {
  const { module, key, before, after } = change;
  if (module === "bank" && key[0] === 2 && key[1] === 20) return [balanceRow(change)];
  const update = messages.find(
    ({ typeUrl, value }) =>
      typeUrl.endsWith(".MsgUpdateParams") &&
      typeUrl.includes(`.${module}.`) &&
      knownType(typeUrl) !== undefined &&
      equalBytes(updateWire.decode(value).params, after),
  );
  if (update !== undefined) return parameterRows(change, update.typeUrl);
  return [{ what: module, before: rawText(before), after: rawText(after) }];
}

function rawText(value: Uint8Array): string {
  return value.length === 0 ? "nothing" : plain(fieldsText(value));
}

function balanceRow({ key, before, after }: Change): ChangeRow {
  const denom = new TextDecoder().decode(key.slice(22));
  const shown = (value: Uint8Array): string =>
    exactAmount({ denom, amount: `0x0${hexFromBytes(value)}` });
  const what = `Balance of ${bech32FromAddress(key.slice(2, 22), chain().prefix)}`;
  return { what, before: shown(before), after: shown(after) };
}

function parameterRows({ module, before, after }: Change, typeUrl: string): readonly ChangeRow[] {
  const fieldsOf = (params: Uint8Array): ReadonlyMap<string, string> => {
    const value = updateWire.encode({ authority: "", params });
    const json: { params?: object } = Object(jsonFromAny({ typeUrl, value }, knownType));
    return new Map(
      Object.entries(json.params ?? {}).map(([name, field]) => [
        name,
        plain(typeof field === "string" ? field : JSON.stringify(field)),
      ]),
    );
  };
  const [old, fresh] = [fieldsOf(before), fieldsOf(after)];
  return [...new Set([...old.keys(), ...fresh.keys()])]
    .filter((name) => old.get(name) !== fresh.get(name))
    .map((name) => ({
      what: `${module}: ${name}`,
      before: old.get(name) ?? "nothing",
      after: fresh.get(name) ?? "nothing",
    }));
}
