import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { textFromBytes } from "@pyralog/chain/base";
import { dataMethods } from "@pyralog/sdk/data";
import { undoneOnFailure } from "../../src/replicas/transfer.ts";

/** The keys that are left when storing a replica is followed by a failure. */
async function keysAfterFailure(before) {
  const keys = new Set(before);
  function call(method, request) {
    const key = textFromBytes(request.key);
    if (method === dataMethods.range) return { kvs: keys.has(key) ? [request] : [] };
    assert.equal(method, dataMethods.deleteRange);
    assert.equal(key, "/replica/");
    keys.clear();
    return { deleted: 0n };
  }
  function work() {
    keys.add("/replica/0000").add("/replica/index");
    return Promise.reject(new Error("declined"));
  }
  const where = { prefixes: ["/replica/"], lastKey: "/replica/index" };
  await assert.rejects(undoneOnFailure(work, { connection: { node: { call } }, ...where }), {
    message: "declined",
  });
  return [...keys];
}

describe("a storage command that fails", () => {
  it("deletes what it stored, and what an interrupted upload left", async () => {
    assert.deepEqual(await keysAfterFailure([]), []);
    assert.deepEqual(await keysAfterFailure(["/replica/0000"]), []);
  });

  it("keeps the replica of an earlier run, whose transaction may still reach a block", async () => {
    const whole = ["/replica/0000", "/replica/index"];
    assert.deepEqual(await keysAfterFailure(whole), whole);
  });
});
