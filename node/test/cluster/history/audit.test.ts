/** An operator changes the table, or applies other entries. */
import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { bytesFromLatin1, emptyBytes, latin1FromBytes } from "@pyralog/chain/base";
import { verifyConsistency } from "@pyralog/chain/merkle";
import { historyMethods } from "@pyralog/sdk/history-log";
import { kindOfEntry } from "#cluster/mvcc";
import { aCompaction, aDelete, aPut } from "../mvcc/a-cluster.ts";
import { assertAudited, enabling, erasing, findingsOf, Logged, prefix } from "./a-log.ts";

const requests = [
  enabling(),
  ...["/p/a=paid 100", "/p/b=paid 200", "/p/a=paid 300", "/p/c=1"].map((one) => aPut(one)),
  aDelete("/p/c"),
];

function played(list = requests) {
  const cluster = new Logged();
  for (const request of list) cluster.tell(request);
  cluster.save();
  return cluster;
}

function edited(kind, [from, to]) {
  const cluster = played();
  for (const [key, value] of cluster.entries().filter(([one]) => kindOfEntry(one) === kind)) {
    cluster.write([{ key, value: bytesFromLatin1(latin1FromBytes(value).replace(from, to)) }]);
  }
  cluster.restart();
  return cluster.port();
}

/** The records of one cluster under the log of another. */
function mixed({ records, log }) {
  const [one, other] = [played(records).port(), played(log).port()];
  return {
    call: (method, asked) => (method === historyMethods.range ? one : other).call(method, asked),
  };
}

/** A cluster that changes the records which it answers with. */
function lying(methods: readonly unknown[], change) {
  const port = played().port();
  return {
    async call(method, asked) {
      const answer = await port.call(method, asked);
      return methods.includes(method) ? { ...answer, records: change(answer.records) } : answer;
    },
  };
}

describe("an audit", () => {
  it("finds a value, an author or a record that was edited in the table", async () => {
    const past = edited("history", ["paid 100", "paid 900"]);
    assert.deepEqual(await findingsOf(past), ["value-altered /p/a"]);
    assert.deepEqual(await findingsOf(edited("history", ["client", "peer 1"])), ["log-damaged"]);
    const live = edited("version", ["paid 200", "paid 900"]);
    assert.deepEqual(await findingsOf(live), ["record-changed /p/b"]);
  });

  it("finds changes that passed the log by", async () => {
    for (const [change, finding] of [
      [aPut("/p/b=paid 200"), "record-changed /p/b"],
      [aDelete("/p/b"), "record-missing /p/b"],
      [aPut("/p/c=1"), "record-unlogged /p/c"],
      [aPut("/p/d=1"), "record-unlogged /p/d"],
    ]) {
      const port = mixed({ records: [...requests, change], log: requests });
      assert.deepEqual(await findingsOf(port), [finding]);
    }
  });

  it("finds records that were set back under a log that was not", async () => {
    for (const [count, findings] of [
      [5, ["record-unlogged /p/c"]],
      [3, ["record-changed /p/a"]],
      [1, ["record-missing /p/a", "record-missing /p/b"]],
    ]) {
      const port = mixed({ records: requests.slice(0, count), log: requests });
      assert.deepEqual(await findingsOf(port), findings);
    }
  });

  it("finds a log that was rebuilt or restored, which has no proof from the old head", async () => {
    const { head: from } = played();
    const later = aPut("/p/z=1");
    for (const [list, finding] of [
      [requests.with(1, aPut("/p/a=paid 900")), "rewritten"],
      [[...requests.toSpliced(1, 1), later], "rewritten"],
      [[...requests.slice(0, 3), later, later, later, later], "rewritten"],
      [requests.slice(0, 3), "rolled-back"],
    ]) {
      const port = played(list).port();
      await assertAudited(port);
      assert.deepEqual(await findingsOf(port, { heads: [from] }), [finding]);
      const extended = await port
        .call(historyMethods.consistency, { key: prefix, from: from.size, size: 0 })
        .then(({ proof }) => verifyConsistency({ from, to: proof, path: proof.path }))
        .catch((error: unknown) => Reflect.get(Object(error), "code"));
      assert.equal(extended, finding === "rewritten" ? false : "HISTORY_TOO_SHORT");
    }
    const heads = [{ ...from, logId: new Uint8Array(32) }];
    assert.deepEqual(await findingsOf(played().port(), { heads }), ["rewritten"]);
  });

  it("finds entries that are hidden, reordered, or erased without an entry", async () => {
    const { changes, entries } = historyMethods;
    const hiding = lying([changes], (records) => records.filter(({ index }) => index !== 1));
    assert.deepEqual(await findingsOf(hiding), ["log-damaged"]);
    const reversing = lying([changes], (records) => records.toReversed());
    assert.ok((await findingsOf(reversing)).includes("log-damaged /p/a"));
    assert.ok((await findingsOf(lying([entries], () => []))).includes("log-damaged"));
    const erased = { salt: emptyBytes, value: emptyBytes };
    for (const methods of [[changes, entries], [entries], [changes]]) {
      const removing = lying(methods, (records) =>
        records.map((record) => (record.index === 1 ? { ...record, ...erased } : record)),
      );
      assert.deepEqual(await findingsOf(removing), ["value-removed /p/a"]);
    }
  });

  it("takes no erasure for logged that the log lacks", async () => {
    const erasure = played([...requests, erasing("/p/c")]).port();
    const [honest, longer] = [played().port(), played([...requests, aPut("/p/z=1")]).port()];
    for (const log of [honest, longer]) {
      const port = {
        async call(method, asked) {
          if (method === historyMethods.changes && asked.rangeEnd.length === 0) {
            return erasure.call(method, asked);
          }
          const answer = await log.call(method, asked);
          const records = answer.records?.map((record) =>
            record.index === 4 ? { ...record, salt: emptyBytes, value: emptyBytes } : record,
          );
          return { ...answer, records };
        },
      };
      assert.deepEqual(await findingsOf(port), ["value-removed /p/c"]);
    }
  });

  it("passes while clients write, erase and compact between its calls", () => {
    const key = fc.nat(59).map((at) => `/p/${at}`);
    const step = fc.oneof(
      key.map((one) => aPut(`${one}=new`)),
      key.map((one) => aDelete(one)),
      key.map(erasing),
      fc.constantFrom("compact", erasing("/p/0")),
    );
    const rounds = fc.array(fc.array(step), { minLength: 12 });
    const property = fc.asyncProperty(rounds, async (steps) => {
      const cluster = new Logged({ cacheBytes: 1e6 });
      cluster.tell(enabling());
      for (let at = 0; at < 330; at++) cluster.tell(aPut(`/p/${at < 60 ? at : 0}=${at}`));
      const left = [...steps];
      const write = () => {
        for (const one of left.pop() ?? []) {
          cluster.tell(one === "compact" ? aCompaction(cluster.machine.revision) : one);
        }
        cluster.work(1);
      };
      await assertAudited(cluster.port(write), { heads: [cluster.head] });
    });
    return fc.assert(property, { numRuns: 5 });
  });
});
