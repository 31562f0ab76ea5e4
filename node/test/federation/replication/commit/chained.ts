import { restoredNote, stage } from "#cluster/machine";
import { encodeState, stateKey } from "#cluster/mvcc";
import {
  aGrantOf,
  aHeight,
  aPart,
  isEqual,
} from "../../../cluster/machine/cross-cluster/a-height.ts";
import { recordOf } from "../a-federation.ts";
import { put, threeShards } from "./three-shards.ts";

/** The root, with a, b and d on three shards. The test plays the chain. */
export function chained(test) {
  return threeShards(async (federation) => {
    const { c0, sites, until } = federation;
    await c0.backend.propose(aGrantOf("/p/"));
    for (const record of ["a=1", "b=1", "d=1"]) await c0.put(record);
    let height = 0;
    const block = (events) => c0.backend.propose(aHeight(++height, events));
    const { across } = c0.backend.machine;
    const partOf = (id) => across.waiting().find(({ part }) => part.id === BigInt(id));
    const vote = async (id, txn) => {
      await block({ parts: [aPart(id, txn)] });
      await until(() => partOf(id).stage !== stage.voting);
      return partOf(id).isYes ? "yes" : partOf(id).reason;
    };
    const ended = () =>
      until(
        () =>
          across.waiting().length === 0 &&
          sites.every(({ backend }) => backend.machine.shards.commits.holds.isEmpty),
      );
    const values = async (...names) =>
      (await Promise.all(names.map((one) => c0.get(one)))).map(recordOf);
    await test(Object.assign(federation, { block, partOf, vote, ended, values }));
  });
}

/** What a restore does to a shard whose backup had that revision, and no holds. */
export function restore({ backend: { machine } }, after) {
  const { holds } = machine.shards.commits;
  for (const id of holds.ids) holds.delete(id);
  const before = machine.revision + 1_000_000;
  const state = { appliedIndex: machine.appliedIndex, cleanedRevision: -1 };
  const gaps = [{ after, before }];
  machine.load([stateKey, encodeState({ ...state, revision: before, compactRevision: -1, gaps })]);
}

export function restoreRoot({ backend: { machine } }) {
  machine.load([restoredNote.key, restoredNote.value]);
  machine.across.loaded();
}

export const transfer = {
  compare: [isEqual("/p/b", "1")],
  success: [put("a=2"), put("b=2"), put("d=2")],
};
