/** The parts of transactions across shards that `shard list` reports. */
import type { etcd } from "@pyralog/chain/codec";
import { plain } from "@pyralog/sdk/text";
import { shown } from "@pyralog/sdk/data";

type PartInDoubt = {
  readonly shard: string;
  readonly decider: string;
  readonly state: "waiting" | "aborted";
  readonly revision: number;
  /** The cross-cluster transaction that a restore has left the keys out of. */
  readonly transaction: string | null;
  readonly keys: readonly { readonly key: string; readonly rangeEnd: string }[];
};

export function partsInDoubt(
  loads: readonly etcd.ShardLoad[],
  nameOf: (id: string) => string,
): readonly PartInDoubt[] {
  return loads.flatMap(({ shard, inDoubt }) =>
    inDoubt.map(({ decider, isAborted, revision, keys, crossClusterId }) => ({
      shard: nameOf(shard),
      decider: nameOf(decider),
      state: isAborted ? "aborted" : "waiting",
      revision,
      transaction: crossClusterId === 0n ? null : `${crossClusterId}`,
      keys: keys.map(({ key, rangeEnd }) => ({ key: shown(key), rangeEnd: shown(rangeEnd) })),
    })),
  );
}

export function textFromPart(doubt: PartInDoubt): string {
  const { shard, decider, state, revision, transaction, keys } = doubt;
  const names = keys.map(({ key, rangeEnd }) => (rangeEnd === "" ? key : `${key}..${rangeEnd}`));
  if (transaction !== null) {
    return plain(
      `After a restore, ${shard} may lack writes of cross-cluster transaction ${transaction}. ` +
        `If \`pyralog data outcome ${transaction}\` says committed, check: ${names.join(" ")}`,
    );
  }
  const part = `its part of a transaction from revision ${revision}`;
  return plain(
    state === "waiting"
      ? `${shard} waits for ${decider} to decide ${part}. Locked: ${names.join(" ")}`
      : `${shard} aborted ${part}, whose decision by ${decider} is lost. Other shards may have ` +
          `applied theirs. Check: ${names.join(" ")}`,
  );
}
