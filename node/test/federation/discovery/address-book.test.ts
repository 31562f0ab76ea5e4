import assert from "node:assert/strict";
import fc from "fast-check";
import { createPrng } from "@pyralog/chain/base";
import { discoveryLimits as limits } from "#federation/discovery";
import { AddressBook } from "../../../src/federation/discovery/machine/address-book.ts";
import { Exchange, gossipWire } from "../../../src/federation/discovery/machine/gossip.ts";
import { aRecord, crypto, nowMs, signed } from "./a-record.ts";

const from = { source: "peer", nowMs };
const namesIn = (book: AddressBook): readonly string[] =>
  book.entries.map(({ record }) => record.name);

describe("an address book", () => {
  it("keeps the highest sequence of a node, in any order of arrival", () => {
    const records = [1, 2, 3, 4].map((sequence) => aRecord({ sequence }));
    fc.assert(
      fc.property(fc.shuffledSubarray(records, { minLength: 1 }), (order) => {
        const book = new AddressBook();
        for (const record of order) book.offer(record, from);
        const highest = Math.max(...order.map(({ sequence }) => sequence));
        assert.deepEqual(
          book.current(nowMs).map(({ sequence }) => sequence),
          [highest],
        );
      }),
    );
  });

  it("refuses a record that has expired, or that would outlive its lifetime", () => {
    const book = new AddressBook();
    const farMs = nowMs + limits.recordLifeMs + limits.clockSkewMsMax + 1;
    assert.equal(book.offer(aRecord({ expiresMs: nowMs }), from), false);
    assert.equal(book.offer(aRecord({ expiresMs: farMs }), from), false);
  });

  it("stops passing on an expired record, and forgets it later unless it is a partner's", () => {
    const book = new AddressBook();
    const [stranger, partner] = [aRecord({ node: "stranger" }), aRecord({ node: "partner" })];
    for (const record of [stranger, partner]) book.offer(record, from);
    book.raise(partner.node, "partner");
    assert.deepEqual(book.newerThan([], stranger.expiresMs), []);
    book.forgetExpired(stranger.expiresMs);
    assert.equal(book.entries.length, 2);
    book.forgetExpired(stranger.expiresMs + limits.expiredKeptMs);
    assert.deepEqual(namesIn(book), ["partner"]);
  });

  it("stays bounded under a flood, which displaces only the flooder's own records", () => {
    const book = new AddressBook(10);
    const reached = aRecord({ node: "reached" });
    book.offer(reached, { nowMs, source: "flooder" });
    book.reached(reached.node, { nowMs, roundTripMs: 1 });
    book.offer(aRecord({ node: "heard" }), from);
    for (let index = 0; index < 50; index++) {
      book.offer(aRecord({ node: `fake ${index}` }), { nowMs, source: "flooder" });
    }
    assert.equal(book.entries.length, 10);
    assert.deepEqual(namesIn(book).slice(0, 2), ["reached", "heard"]);
    assert.ok(book.offer(aRecord({ node: "newcomer" }), from));
  });
});

function sideOf(book: AddressBook): Exchange {
  return new Exchange({ book, crypto, nowMs, prng: createPrng(1), self: "", peer: "" });
}

describe("a gossip exchange", () => {
  it("leaves both books with the newest record of every node", () => {
    const records = ["a", "b", "c"].flatMap((node) =>
      [1, 2].map((sequence) => aRecord({ node, sequence })),
    );
    const bookOf = (some: typeof records): AddressBook => {
      const book = new AddressBook();
      for (const record of some) book.offer(record, from);
      return book;
    };
    fc.assert(
      fc.property(fc.subarray(records), fc.subarray(records), (ours, theirs) => {
        const [one, other] = [bookOf(ours), bookOf(theirs)];
        const [caller, peer] = [sideOf(one), sideOf(other)];
        const compared = peer.compare(caller.greet());
        if (!compared.isEqual)
          assert.ok(caller.take(peer.answer(caller.push(compared)) ?? assert.fail()));
        const union = bookOf([...ours, ...theirs]).current(nowMs);
        assert.deepEqual([one.current(nowMs), other.current(nowMs)], [union, union]);
        assert.ok(peer.compare(caller.greet()).isEqual);
      }),
    );
  });

  it("drops a forged record, and all that follow it", () => {
    const book = new AddressBook();
    const genuine = signed({ node: "victim" });
    const forged = genuine.with(genuine.length - 1, (genuine.at(-1) ?? 0) ^ 1);
    const records = [signed({ node: "before" }), forged, signed({ node: "after" })];
    const said = { ...gossipWire.empty(), records: records.map((encoded) => ({ encoded })) };
    assert.equal(sideOf(book).take(said), false);
    assert.deepEqual(namesIn(book), ["before"]);
  });
});
