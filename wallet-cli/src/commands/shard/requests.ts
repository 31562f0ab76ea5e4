/** What the commands of `pyralog shard` share. Any shard passes their requests to the root. */
import { etcd } from "@pyralog/chain/codec";
import { plain } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { onNode, rootRole, type DataPlace } from "@pyralog/sdk/data";
import { shardsJson } from "./describe-map.ts";

export type Named = DataPlace & { readonly shard: string };

export const blank: etcd.ShardRequest = etcd.shardRequestWire.empty();

export const administer: typeof onNode = (context, options) =>
  onNode(context, { ...options, needs: rootRole });

export function blankIn({ options }: Context): etcd.ShardRequest {
  return { ...blank, isDryRun: options.dryRun === true };
}

export function answer(
  context: Context,
  { map, text }: { map: etcd.ShardMap; text: string },
): void {
  context.output.answer({
    json: { version: map.version, shards: shardsJson(map) },
    text: plain(text),
  });
}
