/** What a node keeps of its blocks, and the searches that the library makes. */
import type { FinalizeBlockResponse } from "@pyralog/chain/abci";
import { base64FromBytes, defined, hexFromBytes } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import { eventToJson, txResultToJson, type ChainEvent } from "@pyralog/chain/types";
import { ClientError } from "@pyralog/sdk/client";

interface Kept {
  readonly height: bigint;
  readonly events: readonly ChainEvent[];
  readonly json: object;
}

export class EventLog {
  readonly #blocks: Kept[] = [];
  readonly #txs = new Map<string, Kept>();

  add(block: { height: bigint; txs: readonly Uint8Array[]; response: FinalizeBlockResponse }) {
    const { height, txs, response } = block;
    const header = { height: String(height), time: new Date(Number(height) * 1000).toISOString() };
    this.#blocks.push({ height, events: response.events, json: { header, num_txs: "0" } });
    for (const [index, tx] of txs.entries()) {
      const result = defined(response.txResults[index], "a block answers for each tx");
      const hash = hexFromBytes(sha256(tx)).toUpperCase();
      const told = { tx: base64FromBytes(tx), tx_result: txResultToJson(result) };
      const json = { hash, height: header.height, index, ...told };
      this.#txs.set(hash, { height, events: result.events, json });
    }
  }

  tx(hash: string): unknown {
    const found = this.#txs.get(hash);
    if (found !== undefined) return found.json;
    throw new ClientError({ code: "RPC_REFUSED", message: `tx (${hash}) not found` });
  }

  call(method: string, params: Readonly<Record<string, unknown>>): unknown {
    const between = (least: unknown, most: unknown) =>
      this.#blocks.filter(({ height }) => height >= Number(least) && height <= Number(most));
    switch (method) {
      case "tx_search": {
        const { page, ...rest } = search([...this.#txs.values()], params);
        return { ...rest, txs: page };
      }
      case "block_search": {
        const { page, ...rest } = search(this.#blocks, params);
        return { ...rest, blocks: page.map((block) => ({ block })) };
      }
      case "block_results": {
        const [block] = between(params["height"], params["height"]);
        return { finalize_block_events: block?.events.map(eventToJson) };
      }
      case "blockchain": {
        const blocks = between(params["minHeight"], params["maxHeight"]).toReversed();
        return { block_metas: blocks.slice(0, 20).map(({ json }) => json) };
      }
      default:
        throw new Error(`nobody asks for ${method}`);
    }
  }
}

/** Takes `type.key='value'`, optionally with a range of heights. */
function search(all: readonly Kept[], params: Readonly<Record<string, unknown>>) {
  const query = String(params["query"]);
  const [, wanted, name, text] = /^(\w+)\.(\w+)='(.*?)'/.exec(query) ?? [];
  const [above = 0, top = Infinity] = [/>(\d+)/, /<=(\d+)/].map((end) => end.exec(query)?.[1]);
  const matches = ({ type, attributes }: ChainEvent) =>
    type === wanted && attributes.some(({ key, value }) => key === name && value === text);
  const found = all
    .filter(({ height, events }) => height > +above && height <= +top && events.some(matches))
    .toReversed();
  const [page, size] = [Number(params["page"]), Number(params["per_page"])];
  const shown = found.slice((page - 1) * size, page * size).map(({ json }) => json);
  return { total_count: String(found.length), page: shown };
}
