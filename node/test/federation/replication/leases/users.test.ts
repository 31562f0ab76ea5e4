import assert from "node:assert/strict";
import { tokenLimits } from "#cluster/auth";
import { threeShards } from "../commit/three-shards.ts";
import { addUsers, change, clientOf, nowSecondOf } from "./a-client.ts";

const invalid = { code: "AUTH_TOKEN_INVALID" };

/** What a login does once the password is checked. */
async function issue(site, tag = site.replicator.sharding.users.tag) {
  const { name, backend } = site;
  const second = nowSecondOf(site);
  const simpleToken = `${second}.${name.repeat(16)}${tag}`;
  await backend.propose({ authenticate: { name: "ann", password: "", simpleToken } });
  return simpleToken;
}

const use = (site, token) => clientOf(site, { token }).put("b1=1");

const withUsers = (test) =>
  threeShards(async (federation) => {
    await addUsers(federation.c2);
    await test(federation);
  });

describe("users on shards", () => {
  it(
    "are changed through any node, by an administrator, and at once everywhere",
    withUsers(async ({ c1, sites }) => {
      const request = { authUserDelete: { name: "ann" } };
      assert.equal(await change(c1, { ...request, username: "ann" }), "PERMISSION_DENIED");
      assert.equal(await change(c1, { ...request, username: "" }), "USER_EMPTY");
      assert.equal(await change(c1, request), undefined);
      for (const { backend } of sites)
        assert.equal(backend.machine.auth.hashedPasswordOf("ann"), undefined);
      assert.equal(await change(c1, request), "USER_NOT_FOUND");
    }),
  );

  it(
    "have tokens that are valid on every shard, and issued without the root",
    withUsers(async ({ c0, c1, c2, sites, isolate, network }) => {
      isolate(c0);
      const token = await issue(c1);
      await use(c2, token);
      assert.equal(await change(c1, { authDisable: {} }), "REPLICA_UNREACHABLE");
      network.heal();
      for (const one of [token, await issue(c0, "")])
        for (const site of sites) await use(site, one);
      await assert.rejects(use(c2, token.replace("c1", "xx")), invalid);
    }),
  );

  const password = { name: "ann", password: "", hashedPassword: "other" };
  for (const [what, requests] of Object.entries({
    "a changed password": [{ authUserChangePassword: password }],
    "a deleted user": [{ authUserDelete: { name: "ann" } }],
    "disabled authentication": [{ authDisable: {} }, { authEnable: {} }],
  })) {
    it(
      `lose their tokens everywhere with ${what}, although the issuer hears of it late`,
      withUsers(async ({ c0, c1, c2, sites, network, sleep }) => {
        const token = await issue(c1);
        await use(c2, token);
        network.cut((one, other) => one === "id-c0" && other === "id-c1");
        for (const request of requests) assert.equal(await change(c2, request), undefined);
        assert.notEqual(c1.backend.machine.auth.token(token), undefined);
        for (const site of [c0, c2]) await assert.rejects(use(site, token), invalid);
        network.heal();
        await sleep(3_000);
        for (const site of sites) await assert.rejects(use(site, token), invalid);
      }),
    );
  }

  it(
    "keep a token alive by using it at any shard",
    withUsers(async ({ c0, c1, c2, sites, sleep }) => {
      const token = await issue(c1);
      const ageMs = 1000 * tokenLimits.ageSecondsMax;
      for (const site of [c0, c2, c2, c0]) {
        await use(site, token);
        await sleep(0.7 * ageMs);
      }
      await sleep(0.4 * ageMs);
      for (const site of sites) await assert.rejects(use(site, token), invalid);
    }),
  );
});
