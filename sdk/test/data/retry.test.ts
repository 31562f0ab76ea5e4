import assert from "node:assert/strict";
import { ClientError } from "#client";
import { withRetries } from "#data";

function refusedOnce(message, say?) {
  const failures = [new ClientError({ code: "DATA_REFUSED", message })];
  const work = () => (failures.length > 0 ? Promise.reject(failures.pop()) : Promise.resolve(1));
  return withRetries({ reconnect: () => Promise.resolve(), say }, work);
}

describe("an import or an export", () => {
  it("outlasts the locks of a transaction across shards", async () => {
    const message = "etcdserver: shard: a transaction across shards has locked a key, and waits";
    assert.equal(await refusedOnce(message), 1);
  });

  it("says why it tries again, unless its token has expired", async () => {
    const said = [];
    for (const message of ["etcdserver: too many requests", "etcdserver: invalid auth token"]) {
      await refusedOnce(message, (text) => said.push(text));
    }
    assert.deepEqual(said, ["Trying again (attempt 2 of 8): etcdserver: too many requests"]);
  });

  it("ends at any other refusal", () =>
    assert.rejects(refusedOnce("etcdserver: permission denied"), { code: "DATA_REFUSED" }));
});
