import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { Cluster, deleteInside, putInside, rangeInside } from "../../mvcc/a-cluster.ts";
import { aGrantOf, aHeight, answerTo, aPart, isEqual } from "./a-height.ts";

const [shop, stranger] = [new Uint8Array(64).fill(1), new Uint8Array(64).fill(2)];
const priced = (amount, payee = shop) => ({ price: { payee, amount: String(amount) } });
const paying = (amount, more = {}) => ({
  payment: { payee: shop, amount: String(amount), isOnlyPart: true, ...more },
});

/** The vote of a cluster with free keys, and with priced prefixes among them. */
function voteOn(part) {
  const cluster = new Cluster();
  cluster.do("changeGrant", aGrantOf(""));
  cluster.do("changeGrant", aGrantOf("a/", priced(5)));
  cluster.do("changeGrant", aGrantOf("a/gold/", priced(50)));
  cluster.do("changeGrant", aGrantOf("a/sample/"));
  cluster.do("changeGrant", aGrantOf("b/", priced(5, stranger)));
  cluster.do("changeGrant", aGrantOf("c/", { ...priced(7), isReadOnly: true }));
  cluster.do("chainHeight", aHeight(1, { parts: [aPart(1, part)] }));
  return answerTo(cluster, 1);
}

describe("a grant with a price", () => {
  for (const [what, success, price] of [
    ["a write", [putInside("a/1=x")], 5],
    ["a read", [rangeInside("a/1")], 5],
    ["a deletion", [deleteInside("a/1")], 5],
    ["each key", [putInside("a/1=x"), rangeInside("a/2"), rangeInside("c/1")], 17],
    ["a key that is read and written, once", [rangeInside("a/1"), putInside("a/1=x")], 5],
    ["a key by its longest prefix", [putInside("a/gold/1=x"), putInside("a/sample/1=x")], 50],
  ] as const) {
    it(`charges for ${what}`, () => {
      const payments = [{}, paying(price - 1), paying(price, { payee: stranger }), paying(price)];
      const votes = payments.map((payment) => voteOn({ success, ...payment }));
      assert.deepEqual(votes, ["price", "price", "price", "yes"]);
    });
  }

  it("charges for a condition before it is evaluated", () => {
    const compare = [isEqual("a/1", "guess")];
    assert.deepEqual(
      [voteOn({ compare }), voteOn({ compare, ...paying(5) })],
      ["price", "compare"],
    );
  });

  it("leaves the keys of free grants free", () => {
    const success = [putInside("z=1"), putInside("c/1=x"), rangeInside(["a/sample/", "a/sample0"])];
    assert.equal(voteOn({ success }), "yes");
  });

  it("sells no range, and no keys of two payees for one note", () => {
    const parts = [
      [rangeInside(["a/", "a0"])],
      [rangeInside(["\0", "\0"])],
      [deleteInside(["a/sample/", "a0"])],
      [putInside("a/1=x"), putInside("b/1=x")],
    ];
    for (const success of parts) assert.equal(voteOn({ success, ...paying(1000) }), "price");
  });

  it("sends no value if the sender could still abort the transaction", () => {
    const [read, write] = [[rangeInside("a/1")], [putInside("a/1=x")]];
    const shared = paying(5, { isOnlyPart: false });
    const parts = [
      { success: read, ...shared },
      { success: read, ...paying(5), deadline: 20n },
      { success: read, ...paying(5), deadline: 21n },
      { success: write, ...shared, deadline: 2n },
    ];
    assert.deepEqual(parts.map(voteOn), ["delivery", "delivery", "yes", "yes"]);
  });
});
