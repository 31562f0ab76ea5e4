import { latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import type { KeyRange } from "#cluster/mvcc";
import { isTooLarge } from "./etcd-error.ts";
import type { ExternalEtcd } from "./external-etcd.ts";
import { externalEtcdLimits } from "./limits.ts";
import { rangeMethod, rangeOf } from "./requests.ts";

/** @yields the keys of a range at one revision, page by page @throws EtcdError */
export async function* readPages(
  client: Pick<ExternalEtcd, "call">,
  { range, revision }: { readonly range: KeyRange; readonly revision: bigint },
): AsyncGenerator<readonly etcd.KeyValue[]> {
  let limit = BigInt(externalEtcdLimits.pageKeysMax);
  for (let { from } = range; ;) {
    let page: etcd.RangeResponse;
    try {
      page = await client.call(rangeMethod, rangeOf({ ...range, from }, { revision, limit }));
    } catch (error) {
      if (!isTooLarge(error) || limit === 1n) throw error;
      limit = (limit + 7n) / 8n;
      continue;
    }
    yield page.kvs;
    const last = page.kvs.at(-1);
    if (!page.more || last === undefined) return;
    from = `${latin1FromBytes(last.key)}\0`;
  }
}
