import { emptyBytes, ok, type Result } from "@pyralog/chain/base";
import type { PageRequest, PageResponse } from "@pyralog/chain/codec";

const pageItems = 100n;

/** Reads a paginated query to its end, and keeps what `take` returns of each page. */
export async function allPages<
  Page extends { readonly pagination: PageResponse | undefined },
  Item,
>(
  ask: (pagination: PageRequest) => Promise<Result<Page, string>>,
  take: (page: Page) => readonly Item[],
): Promise<Result<readonly Item[], string>> {
  const items: Item[] = [];
  let key = emptyBytes;
  do {
    const page = await ask({
      key,
      offset: 0n,
      limit: pageItems,
      countTotal: false,
      reverse: false,
    });
    if (page.kind === "refused") return page;
    items.push(...take(page.value));
    key = page.value.pagination?.nextKey ?? emptyBytes;
  } while (key.length > 0);
  return ok(items);
}
