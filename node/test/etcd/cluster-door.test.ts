import assert from "node:assert/strict";
import { afterEach, beforeEach, describe, it } from "mocha";
import { etcd } from "@pyralog/chain/codec";
import { LoneCluster } from "../../../testnet/test/kit/lone-cluster.ts";
import { ClusterDoor } from "../../src/etcd/cluster-door.ts";
import type { Caller } from "../../src/etcd/grpc/index.ts";
import { authMethods } from "../../src/etcd/services/auth.ts";

const invalid = {
  code: "AUTH_TOKEN_INVALID",
  status: 16,
  message: "etcdserver: invalid auth token",
};

const aCaller = (headers: Readonly<Record<string, string>> = {}): Caller => ({
  commonName: undefined,
  requestBytes: 0,
  signal: new AbortController().signal,
  header: (name) => headers[name],
});

describe("a token", () => {
  let backend: LoneCluster;
  let door: ClusterDoor;
  let nowSecond = 1_800_000_000;
  let token = "";

  function ask(name: string, request: Uint8Array): Promise<Uint8Array> {
    const method = authMethods(door)[`/etcdserverpb.Auth/${name}`];
    assert.ok(method?.kind === "unary");
    return method.answer(request, aCaller());
  }

  beforeEach(async () => {
    backend = new LoneCluster();
    door = new ClusterDoor({ backend, nowSecond: () => nowSecond });
    const root = { ...etcd.authUserAddRequestWire.empty(), name: "root", password: "secret" };
    await ask("UserAdd", etcd.authUserAddRequestWire.encode(root));
    await backend.propose({ authUserGrantRole: { user: "root", role: "root" } });
    await backend.propose({ authEnable: {} });
    const answer = await ask("Authenticate", etcd.authenticateRequestWire.encode(root));
    ({ token } = etcd.authenticateResponseWire.decode(answer));
  });

  afterEach(() => backend.stop());

  it("AUTH_TOKEN_INVALID: writes nothing unless it was issued", async () => {
    const put = { ...etcd.putRequestWire.empty(), key: Uint8Array.of(1) };
    for (const wrong of ["", "nonsense", token.slice(0, -1), `${nowSecond}.${"a".repeat(22)}`]) {
      for (const headers of [{ token: wrong }, { authorization: `Bearer ${wrong}` }]) {
        await assert.rejects(door.propose({ put }, aCaller(headers)), invalid);
      }
    }
    assert.equal((await door.propose({ put }, aCaller({ token }))).revision, 2);
  });

  it("AUTH_TOKEN_INVALID: lasts five minutes", () => {
    nowSecond += 300;
    assert.equal(door.identityOf(aCaller({ token })).username, "root");
    nowSecond += 1;
    assert.throws(() => door.identityOf(aCaller({ token })), invalid);
  });
});
