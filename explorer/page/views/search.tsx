import { base64FromBytes, bytesFromHex } from "@pyralog/chain/base";
import { findTx, searchTxs } from "@pyralog/sdk/client";
import { isAddressLike } from "@pyralog/sdk/text";
import type { VNode } from "preact";
import { useEffect } from "preact/hooks";
import { call, rpc } from "../chain/head.ts";
import { validators } from "../chain/validators.ts";
import { Card, Empty, Title } from "../parts/layout.tsx";
import { Await, useLoad } from "../parts/load.tsx";
import { href } from "../route.ts";

export function View({ argument }: { argument: string }): VNode {
  const loaded = useLoad(() => find(argument));
  useEffect(() => {
    if (typeof loaded.value === "string") location.replace(loaded.value);
  }, [loaded.value]);
  const nothing = (
    <Empty>
      Nothing matches. Search for a block's height or hash, a transaction's hash, or an address.
    </Empty>
  );
  return (
    <>
      <Title text="Search" about={<code>{argument}</code>} />
      <Card>
        <Await of={loaded}>{(found) => found === null && nothing}</Await>
      </Card>
    </>
  );
}

async function find(text: string): Promise<string | null> {
  const hash = /^(?:0x)?([\da-f]{64})$/i.exec(text)?.[1];
  if (hash !== undefined) return findHash(hash);
  if (/^#?\d[\d,]{0,17}$/.test(text)) return href("blocks", BigInt(text.replaceAll(/\D/g, "")));
  const named = validators.value?.find(({ name }) => name === text);
  if (named !== undefined) return href("validators", named.operator);
  return isAddressLike(text) ? href("accounts", text) : null;
}

async function findHash(hash: string): Promise<string | null> {
  if ((await findTx(rpc(), hash)) !== undefined) return href("txs", hash.toUpperCase());
  const query = `ethereum_tx.hash='0x${hash.toLowerCase()}'`;
  const [ethereum] = (await searchTxs(rpc(), { query, page: 1, size: 1 })).txs;
  if (ethereum !== undefined) return href("txs", ethereum.hash);
  const block = (await call("block_by_hash", { hash: base64FromBytes(bytesFromHex(hash)) })).get(
    "block",
  );
  const isFound = block.value !== null && block.value !== undefined;
  return isFound ? href("blocks", block.get("header").get("height").int64()) : null;
}
