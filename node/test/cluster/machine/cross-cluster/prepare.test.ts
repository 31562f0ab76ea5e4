import assert from "node:assert/strict";
import { beforeEach, describe, it } from "mocha";
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { ClusterError } from "#cluster/mvcc";
import { etcd } from "@pyralog/chain/codec";
import {
  aDelete,
  aGrant,
  anOperation,
  aPut,
  aTxn,
  Cluster,
  deleteInside,
  putInside,
  rangeInside,
  txnInside,
} from "../../mvcc/a-cluster.ts";
import {
  aGrantOf,
  aHeight,
  anAccount,
  anOutcome,
  answerTo,
  aPart,
  everything,
  isEqual,
} from "./a-height.ts";
import { aTable, defining } from "../../tables/a-table.ts";

const keys = (id: number, ...names: readonly string[]): etcd.ChainPart =>
  aPart(id, { success: names.map((name) => putInside(`a/${name}=1`)) });

describe("a part of a transaction across clusters", () => {
  let cluster: Cluster;
  let height = 0;

  beforeEach(() => {
    cluster = new Cluster();
    height = 0;
    cluster.do("put", aPut("a/1=open"));
    cluster.do("changeGrant", aGrantOf("a/"));
  });

  const bring = (...parts: readonly etcd.ChainPart[]): readonly string[] => {
    cluster.do("chainHeight", aHeight(++height, { parts }));
    return parts.map(({ id }) => answerTo(cluster, Number(id)));
  };

  const put = { success: [putInside("a/1=sold")] };

  it("gets a vote to commit, and changes nothing before its outcome", () => {
    const txn = { compare: [isEqual("a/1", "open")], ...put };
    assert.deepEqual(bring(aPart(1, txn)), ["yes"]);
    assert.deepEqual(everything(cluster), ["a/1=open@2"]);
    assert.equal(cluster.machine.revision, 2);
  });

  it("is refused if the operator has not granted the keys that it touches", () => {
    assert.deepEqual(
      bring(
        aPart(1, { success: [putInside("b=1")] }),
        aPart(2, { success: [rangeInside("b")] }),
        aPart(3, { ...put, account: anAccount(2) }),
        aPart(4, { success: [deleteInside(["a/", "b"])] }),
      ),
      ["permission", "permission", "permission", "permission"],
    );
    cluster.do("changeGrant", aGrantOf("", { account: anAccount(2), isReadOnly: true }));
    assert.deepEqual(
      bring(
        aPart(5, { success: [rangeInside("b")], account: anAccount(2) }),
        aPart(6, { success: [putInside("b=1")], account: anAccount(2) }),
      ),
      ["yes", "permission"],
    );
    cluster.do("changeGrant", aGrantOf("a/", { isRevoked: true }));
    assert.deepEqual(bring(aPart(7, put)), ["permission"]);
    assert.equal(cluster.machine.across.grants.list().length, 1);
  });

  it("is refused at once if another part locks one of its keys, even a compared one", () => {
    const compared = aPart(1, { compare: [isEqual("a/1", "open")], success: [putInside("a/2=1")] });
    assert.deepEqual(bring(compared, aPart(2, put)), ["yes", "held"]);
    assert.deepEqual(
      bring(
        aPart(3, { success: [rangeInside("a/2")] }),
        aPart(4, { success: [deleteInside(["a/", "a0"])] }),
        aPart(5, { success: [putInside("a/3=1")] }),
      ),
      ["held", "held", "yes"],
    );
  });

  it("is refused if a condition fails, or a write's key or lease is missing", () => {
    const ignoring = aPut("a/9", { ignoreValue: true }).put;
    const leased = aPut("a/9=1", { lease: 7n }).put;
    assert.deepEqual(
      bring(
        aPart(1, { compare: [isEqual("a/1", "sold")], ...put }),
        aPart(2, { success: [anOperation({ requestPut: ignoring })] }),
        aPart(3, { success: [anOperation({ requestPut: leased })] }),
      ),
      ["compare", "missing", "missing"],
    );
    assert.equal(cluster.machine.across.checkFree(aPut("a/1=2")), undefined);
  });

  it("is refused for operations that cannot be atomic across clusters", () => {
    const twice = { success: [putInside("a/1=1"), putInside("a/1=2")] };
    const earlier = anOperation({ requestPut: aPut("a/1=1", { prevKv: true }).put });
    const deleted = anOperation({ requestDeleteRange: aDelete("a/1", true).deleteRange });
    assert.deepEqual(
      bring(
        aPart(1, twice),
        aPart(2, { ...put, failure: [rangeInside("a/1")] }),
        aPart(3, { success: [txnInside(put)] }),
        aPart(4, { success: [earlier] }),
        aPart(5, { success: [deleted] }),
        aPart(6, { txn: undefined, refusal: "unreadable" }),
      ),
      ["malformed", "unsupported", "unsupported", "unsupported", "unsupported", "unreadable"],
    );
  });

  it("is refused beyond the operator's limits", () => {
    assert.deepEqual(bring(aPart(1, { ...put, deadline: 102n })), ["deadline"]);
    const limits = { accountKeysMax: 2 };
    const parts = [keys(2, "2", "3", "4"), keys(3, "2", "3"), keys(4, "4")];
    cluster.do("chainHeight", aHeight(2, { ...limits, parts }));
    assert.deepEqual(
      [2, 3, 4].map((id) => answerTo(cluster, id)),
      ["keys", "yes", "keys"],
    );
    cluster.do("chainHeight", aHeight(3, { outcomes: [anOutcome(3, false)] }));
    cluster.do("chainHeight", aHeight(4, { ...limits, parts: [keys(5, "4")] }));
    assert.equal(answerTo(cluster, 5), "yes");
  });

  it("is refused if a value does not fit a strict table", () => {
    cluster.do("nothing", defining(cluster.machine, aTable({ prefix: "a/", isStrict: true })));
    const fitting = aPart(2, { success: [putInside("a/1={}")] });
    assert.deepEqual(bring(aPart(1, put), fitting), ["table", "yes"]);
  });

  it("is refused if it would exceed a limit of a history log", () => {
    cluster.machine.history.refusalOf = ({ txn }) => txn && new ClusterError("HISTORY_LEASE_FULL");
    assert.deepEqual(bring(aPart(1, put)), ["space"]);
  });

  it("is refused while the cluster is out of space", () => {
    const { activate } = etcd.alarmAction;
    cluster.do("alarm", { alarm: { action: activate, memberId: 1n, alarm: 1 } });
    assert.deepEqual(bring(aPart(1, put), aPart(2, { success: [deleteInside("a/1")] })), [
      "space",
      "yes",
    ]);
  });

  it("returns the values from before the transaction", () => {
    bring(aPart(1, { success: [rangeInside("a/1"), putInside("a/1=sold")] }));
    const [prepared] = cluster.machine.across.waiting();
    const { responses = [] } = prepared?.reads ?? {};
    const values = responses[0]?.responseRange?.kvs.map(({ value }) => textFromBytes(value));
    assert.deepEqual(values, ["open"]);
    assert.equal(responses.length, 2);
    const large = { put: { ...aPut("a/9").put, value: new Uint8Array(20_000) } };
    cluster.do("put", large);
    assert.deepEqual(bring(aPart(2, { success: [rangeInside("a/9")] })), ["reads"]);
  });

  it("may put a key on a lease only where it may write all its keys", () => {
    cluster.do("leaseGrant", aGrant(7));
    const leased = anOperation({ requestPut: aPut("a/9=1", { lease: 7n }).put });
    assert.deepEqual(bring(aPart(1, { success: [leased] })), ["yes"]);
    cluster.do("chainHeight", aHeight(++height, { outcomes: [anOutcome(1, false)] }));
    cluster.do("put", aPut("b=1", { lease: 7n }));
    assert.deepEqual(bring(aPart(2, { success: [leased] })), ["permission"]);
  });

  it("blocks a plain transaction that could write its keys", () => {
    bring(aPart(1, put));
    const other = { success: [putInside("b=1")], failure: [putInside("a/1=2")] };
    assert.equal(cluster.tell(aTxn(other)), "KEY_HELD");
    const reading = { compare: [isEqual("a/1", "open")], success: [putInside("b=1")] };
    assert.equal(cluster.do("txn", aTxn(reading)).response.succeeded, true);
    const batch = { client: 1n, sequence: 1n, puts: [] };
    const puts = [{ key: bytesFromText("a/1"), value: bytesFromText("2"), lease: 0n }];
    assert.equal(cluster.tell({ bulkBatch: { ...batch, puts } }), "KEY_HELD");
  });
});
