/** The parts of transactions across shards that `shard list` reports. */
import type { etcd } from "@pyralog/chain/codec";
import { plain } from "@pyralog/sdk/text";
import { shown } from "@pyralog/sdk/data";

type PartInDoubt = {
  readonly shard: string;
  readonly decider: string;
  readonly state: "waiting" | "aborted";
  readonly revision: number;
  readonly keys: readonly { readonly key: string; readonly rangeEnd: string }[];
};

export function partsInDoubt(
  loads: readonly etcd.ShardLoad[],
  nameOf: (id: string) => string,
): readonly PartInDoubt[] {
  return loads.flatMap(({ shard, inDoubt }) =>
    inDoubt.map(({ decider, isAborted, revision, keys }) => ({
      shard: nameOf(shard),
      decider: nameOf(decider),
      state: isAborted ? "aborted" : "waiting",
      revision,
      keys: keys.map(({ key, rangeEnd }) => ({ key: shown(key), rangeEnd: shown(rangeEnd) })),
    })),
  );
}

export function textFromPart({ shard, decider, state, revision, keys }: PartInDoubt): string {
  const names = keys.map(({ key, rangeEnd }) => (rangeEnd === "" ? key : `${key}..${rangeEnd}`));
  const part = `its part of a transaction from revision ${revision}`;
  return plain(
    state === "waiting"
      ? `${shard} waits for ${decider} to decide ${part}. Locked: ${names.join(" ")}`
      : `${shard} aborted ${part}, whose decision by ${decider} is lost. Other shards may have ` +
          `applied theirs. Check: ${names.join(" ")}`,
  );
}
