/** A method takes its arguments and gives its answer; both are JSON. */
import type { Json } from "@pyralog/chain/types";
import type { Client } from "#api/http";
import type { Arguments } from "./arguments.ts";
import type { EthereumBlocks } from "./blocks.ts";
import type { Awaitable, ChainView } from "./chain-view.ts";

export type Method = (given: Arguments, client: Client | undefined) => Awaitable<Json>;
export type Methods = Readonly<Record<string, Method>>;

/** What methods answer from. */
export interface Chain {
  readonly view: ChainView;
  readonly blocks: EthereumBlocks;
}
