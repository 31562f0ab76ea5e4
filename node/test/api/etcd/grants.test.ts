import assert from "node:assert/strict";
import { afterEach, beforeEach, describe, it } from "mocha";
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { etcd, type Message } from "@pyralog/chain/codec";
import { raiseLevelRequest } from "#cluster/machine";
import { LoneCluster } from "../../../../testnet/test/kit/lone-cluster.ts";
import { ClusterHandler } from "../../../src/api/etcd/cluster-handler.ts";
import type { Caller } from "../../../src/api/grpc/method.ts";
import { grantMethods } from "../../../src/api/etcd/services/grants.ts";

const aCaller: Caller = {
  commonName: undefined,
  requestBytes: 0,
  setHeader: () => undefined,
  signal: new AbortController().signal,
  header: () => undefined,
};
const account = new Uint8Array(20).fill(1);

describe("the service of grants", () => {
  let backend: LoneCluster;
  beforeEach(() => {
    backend = new LoneCluster();
  });
  afterEach(() => backend.stop());

  /** Makes a request, and returns the prefixes granted afterwards. */
  async function ask<Request>(
    name: string,
    [wire, request]: readonly [Message<Request>, Request],
  ): Promise<readonly string[]> {
    const handler = new ClusterHandler({ backend, nowSecond: () => 1 });
    const method = grantMethods(handler)[`/pyralog.cluster.v1.Across/${name}`];
    assert.ok(method?.kind === "unary");
    const answer = await method.answer(wire.encode(request), aCaller);
    const { grants } = etcd.grantsResponseWire.decode(answer);
    return grants.map(
      ({ prefix, isReadOnly }) => `${textFromBytes(prefix)}${isReadOnly ? " r" : ""}`,
    );
  }

  const grant = (
    prefix: string,
    more: Partial<etcd.AccountGrant> = {},
  ): Promise<readonly string[]> =>
    ask("Grant", [
      etcd.grantRequestWire,
      { grant: { account, prefix: bytesFromText(prefix), isReadOnly: false, ...more } },
    ]);

  it("adds, changes and revokes grants", async () => {
    assert.deepEqual(await ask("Grants", [etcd.grantsRequestWire, {}]), []);
    await grant("b/");
    assert.deepEqual(await grant("a/"), ["a/", "b/"]);
    assert.deepEqual(await grant("a/", { isReadOnly: true }), ["a/ r", "b/"]);
    const revoked = { account, prefix: bytesFromText("a/") };
    assert.deepEqual(await ask("Revoke", [etcd.revokeRequestWire, revoked]), ["b/"]);
  });

  it("requires 20-byte account addresses", async () => {
    await assert.rejects(grant("a/", { account: new Uint8Array(19) }), { code: "ACCOUNT_INVALID" });
  });

  it("takes a valid price, once every member would charge it", async () => {
    const price = { payee: new Uint8Array(64), amount: "5" };
    await assert.rejects(grant("a/", { price }), { code: "FEATURE_LEVEL_LOW" });
    await backend.propose(raiseLevelRequest(2));
    const amounts = ["", "0", "05", "-1", "1e3", String(2n ** 128n)];
    for (const change of [...amounts.map((amount) => ({ amount })), { payee: account }]) {
      await assert.rejects(grant("a/", { price: { ...price, ...change } }), {
        code: "PRICE_INVALID",
      });
    }
    await grant("a/", { price });
    assert.deepEqual(backend.machine.across.grants.list()[0]?.price, price);
  });

  it("lets the cluster skip pruned blocks", async () => {
    await ask("SkipBlocks", [etcd.skipBlocksRequestWire, {}]);
    assert.equal(backend.machine.across.maySkip, true);
  });

  it("accepts only administrators if authentication is on", async () => {
    await backend.propose({
      authUserAdd: { ...etcd.authUserAddRequestWire.empty(), name: "root" },
    });
    await backend.propose({ authRoleAdd: { name: "root" } });
    await backend.propose({ authUserGrantRole: { user: "root", role: "root" } });
    await backend.propose({ authEnable: {} });
    await assert.rejects(grant("a/"), { code: "USER_EMPTY" });
    await assert.rejects(ask("Grants", [etcd.grantsRequestWire, {}]), { code: "USER_EMPTY" });
    await assert.rejects(ask("InDoubt", [etcd.inDoubtRequestWire, {}]), { code: "USER_EMPTY" });
    const resolving = { id: 1n, resolution: etcd.resolution.abort };
    await assert.rejects(ask("Resolve", [etcd.resolveRequestWire, resolving]), {
      code: "USER_EMPTY",
    });
    await assert.rejects(ask("SkipBlocks", [etcd.skipBlocksRequestWire, {}]), {
      code: "USER_EMPTY",
    });
  });
});
