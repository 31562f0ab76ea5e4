import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { etcd } from "@pyralog/chain/codec";
import { LoneCluster } from "../../../../testnet/test/kit/lone-cluster.ts";
import { logIn } from "../../../src/api/postgres/logins.ts";

/** With a password, authentication is on. */
async function aMachine(hashedPassword) {
  const cluster = new LoneCluster();
  cluster.stop();
  if (hashedPassword === undefined) return cluster.machine;
  for (const request of [
    { authUserAdd: { ...etcd.authUserAddRequestWire.empty(), name: "root", hashedPassword } },
    { authRoleAdd: { name: "root" } },
    { authUserGrantRole: { user: "root", role: "root" } },
    { authEnable: {} },
  ]) {
    assert.equal((await cluster.propose(request)).error, undefined);
  }
  return cluster.machine;
}

function rulesOf(backend, catchUp = () => Promise.resolve()) {
  return { backend, queries: { catchUp, admit: () => {} }, host: "127.0.0.1", hasTls: false };
}

const attempt = { user: "root", database: "d", remoteAddress: "127.0.0.1", isTls: false };

describe("a login at a member that catches up by a state transfer", () => {
  it("needs a password if that has turned authentication on", async () => {
    const backend = { machine: await aMachine() };
    const catchUp = async () => void (backend.machine = await aMachine("a"));
    assert.equal(await logIn(attempt, rulesOf(backend, catchUp)), undefined);
  });

  for (const [before, message] of [
    [undefined, /authentication is now on/],
    ["a", /password has changed/],
  ]) {
    it(`ends because ${String(message)}`, async () => {
      const backend = { machine: await aMachine(before) };
      const verify = await logIn({ ...attempt, commonName: "root" }, rulesOf(backend));
      backend.machine = await aMachine(before);
      verify();
      backend.machine = await aMachine("b");
      assert.throws(verify, { sqlState: "28000", message });
    });
  }
});
