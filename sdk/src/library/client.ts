/** `pyralog-network/client`: public and private payments, and cross-cluster transactions. */
import { ChainError } from "@pyralog/chain/base";
import { createRpc } from "#client";
import type { Account } from "#tx";
import { createClient } from "./create-client.ts";
import type { Client, ConnectOptions } from "./types.ts";

export type { Account };
export { explainError } from "#actions";
export { acrossTypes } from "./across.ts";
export { connectData, type DataClient, type DataOptions } from "./data.ts";
export type { SqlOptions, SqlResult } from "./sql.ts";
export type { Conditions, FindOptions, Found } from "./find.ts";
export type {
  AnchorOptions,
  Change,
  HistoryAudit,
  HistoryClient,
  HistoryLog,
} from "./history-log.ts";
export type { Table, TableChanges, TableClient } from "./tables.ts";
export type * from "./types.ts";

/** @param url a node's RPC, such as `http://127.0.0.1:26657` */
export async function connect(url: string, options: ConnectOptions = {}): Promise<Client> {
  const { protocol, username, password } = URL.canParse(url) ? new URL(url) : new URL("none:");
  if (!/^https?:$/.test(protocol) || username !== "" || password !== "") {
    throw new ChainError({
      code: "URL_INVALID",
      message:
        "a node's URL is such as http://127.0.0.1:26657, with no user name or password in it",
    });
  }
  const rpc = createRpc(url);
  if (options.verify === undefined) return createClient(rpc);
  const { provedReads } = await import("#verify");
  const atHead = await provedReads(rpc, options.verify);
  const client = await createClient(await atHead());
  const balance: Client["balance"] = async (address) =>
    (await createClient(await atHead())).balance(address);
  const verifyTotal: Client["verifyTotal"] = async (...asked) =>
    (await createClient(await atHead())).verifyTotal(...asked);
  const anchors: Client["anchors"] = async () => (await import("#anchors")).openAnchors(atHead);
  return { ...client, anchors, balance, verifyTotal };
}
