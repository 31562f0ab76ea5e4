import type { PageRequest, PageResponse } from "@pyralog/chain/codec";
import { equalBytes } from "@pyralog/chain/base";
import { ClientError } from "./client-error.ts";

/** The largest page that a node returns. */
const pageLimit = 1000n;
const pagesMax = 1000;

/** Fetches every page of a list. @throws ClientError `ANSWER_MALFORMED` past `pagesMax`. */
export async function allPages<Item>(
  fetchPage: (request: PageRequest) => Promise<{
    readonly items: readonly Item[];
    readonly pagination: PageResponse | undefined;
  }>,
): Promise<readonly Item[]> {
  const all: Item[] = [];
  let key: Uint8Array = new Uint8Array(0);
  for (let pages = 0; pages < pagesMax; pages++) {
    const request = { key, offset: 0n, limit: pageLimit, countTotal: false, reverse: false };
    const { items, pagination } = await fetchPage(request);
    for (const item of items) all.push(item);
    const next = pagination?.nextKey ?? new Uint8Array(0);
    if (next.length === 0) return all;
    if (equalBytes(next, key)) break;
    key = next;
  }
  throw new ClientError({
    code: "ANSWER_MALFORMED",
    message: "the node's list does not end; ask another node with --node URL",
  });
}
