/** Contracts' logs, decoded where an ABI is known. */
import { hexFromBytes } from "@pyralog/chain/base";
import type { EthereumLog } from "@pyralog/contracts/wires";
import type { Decoded } from "@pyralog/sdk/contracts";
import { hexFromAddress } from "@pyralog/sdk/text";
import type { VNode } from "preact";
import { argumentText, decodeWith, tokenOf } from "../chain/contracts.ts";
import { Words } from "./links.tsx";

export interface Shown {
  readonly contract: string;
  /** Undefined if no ABI fits; the fields are then raw. */
  readonly name: string | undefined;
  readonly fields: readonly (readonly [name: string, text: string])[];
}

const rawBytesMax = 512;

export async function showLog(log: EthereumLog): Promise<Shown> {
  const contract = hexFromAddress(log.address);
  const decoded = await decodeWith(contract, (decoder) => decoder.event(log).decoded);
  if (decoded !== undefined) return shownFrom(contract, decoded);
  const topics = log.topics.map((topic, at) => [`topic ${at}`, rawText(topic)] as const);
  return { contract, name: undefined, fields: [...topics, ["data", rawText(log.data)]] };
}

export async function showCall(contract: string, data: Uint8Array): Promise<Shown> {
  const decoded = await decodeWith(contract, (decoder) => decoder.call(data));
  if (decoded !== undefined) return shownFrom(contract, decoded);
  const [selector, rest] = [rawText(data.subarray(0, 4)), rawText(data.subarray(4))];
  const fields = Object.entries({ selector, arguments: rest });
  return { contract, name: undefined, fields };
}

async function shownFrom(contract: string, { name, args }: Decoded): Promise<Shown> {
  const token = await tokenOf(contract);
  const fields = args.map(
    (arg) => [arg.name === "" ? arg.type : arg.name, argumentText(arg, token)] as const,
  );
  return { contract, name, fields };
}

function rawText(bytes: Uint8Array): string {
  const more = bytes.length > rawBytesMax ? `… (${bytes.length} bytes)` : "";
  return `0x${hexFromBytes(bytes.subarray(0, rawBytesMax))}${more}`;
}

export function Name({ of: { name } }: { of: Shown }): VNode {
  return name === undefined ? <span class="muted">Unknown</span> : <strong>{name}</strong>;
}

export function Fields({ of: { name, fields } }: { of: Shown }): VNode {
  return (
    <dl class={name === undefined ? "fields mono" : "fields"}>
      {fields.map(([field, text], at) => (
        <div key={at}>
          <dt>{field}</dt>
          <dd>
            <Words text={text} />
          </dd>
        </div>
      ))}
    </dl>
  );
}
