import type { etcd } from "@pyralog/chain/codec";
import { SplitTxn, txnPartWire, type PartBody } from "#cluster/shards";
import type { ShardLinks } from "../shard-links.ts";
import type { Coordinator } from "./coordinator.ts";

interface Asked {
  readonly txn: etcd.TxnRequest;
  /** Makes a shard's part from its encoded `TxnPart`. */
  readonly partOf: (body: Uint8Array) => PartBody;
  /** The id of a shard that decides, even if it has none of the keys. */
  readonly decider?: string | undefined;
}

/** Commits an etcd transaction on the shards of its keys. @throws as `Coordinator.run` */
export async function commitTxn(
  { links, coordinator }: { readonly links: ShardLinks; readonly coordinator: Coordinator },
  { txn, partOf, decider }: Asked,
): Promise<{ readonly response: etcd.TxnResponse; readonly revision: number }> {
  const { plan, decision, responses } = await coordinator.run(async () => {
    const split = new SplitTxn((range) => links.shards.piecesOf(range));
    await links.parts.inSlices(split.split(txn));
    const { parents } = split;
    const parts = new Map<string, PartBody>();
    for (const [shard, { compares, pieces }] of split.parts) {
      parts.set(shard, partOf(txnPartWire.encode({ compares, pieces, parents })));
    }
    if (decider !== undefined && !parts.has(decider)) {
      parts.set(decider, partOf(txnPartWire.encode({ compares: [], pieces: [], parents })));
    }
    return { split, parts, decider, needsResponse: split.needsResponse.bind(split) };
  });
  const response = await links.parts.inSlices(plan.split.join(decision, responses));
  return { response, revision: decision.revision };
}
