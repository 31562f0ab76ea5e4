import assert from "node:assert/strict";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { describe, it } from "mocha";
import type { Identity } from "../../../src/cluster/auth/access.ts";
import { Auth } from "../../../src/cluster/auth/auth.ts";
import { tokenLimits } from "../../../src/cluster/auth/tokens.ts";
import { Notes } from "../../../src/cluster/mvcc/machine-store.ts";

type Request = Partial<etcd.InternalRaftRequest>;

const { read, write, readwrite } = etcd.permissionType;
const noOptions = { options: undefined, password: "" };

class Users {
  readonly auth = new Auth(new Notes(), () => 2);
  /** The keys attached to any lease. */
  leased: readonly string[] = [];
  lookups = 0;

  as(username: string): Identity {
    return { username, authRevision: this.auth.revision };
  }

  /** `ok`, or the code of the refusal. */
  ask(request: Request, who?: Identity): string {
    const applied = this.auth.apply(this.#whole(request, who));
    return applied.kind === "ok" ? "ok" : applied.error.code;
  }

  /** Whether a request that touches keys may pass. */
  may(who: Identity, request: Request): string {
    const firstKey = (_id: bigint, from = "") => {
      this.lookups++;
      return this.leased.find((key) => key >= from);
    };
    return this.auth.check(this.#whole(request, who), { firstKey })?.code ?? "ok";
  }

  add(name: string, roles: readonly string[] = []): void {
    this.ask({ authUserAdd: { name, hashedPassword: "hashed", ...noOptions } });
    for (const role of roles) this.ask({ authUserGrantRole: { user: name, role } });
  }

  grant(name: string, perm: Partial<etcd.Permission>): string {
    const whole = { ...etcd.permissionWire.empty(), ...perm };
    return this.ask({ authRoleGrantPermission: { name, perm: whole } });
  }

  enable(): void {
    this.add("root", ["root"]);
    assert.equal(this.ask({ authEnable: {} }), "ok");
  }

  #whole(request: Request, who: Identity | undefined): etcd.InternalRaftRequest {
    const header = who === undefined ? undefined : { id: 0n, ...who };
    return { ...etcd.internalRaftRequestWire.empty(), ...request, header };
  }
}

function range(key: string, rangeEnd = ""): Request {
  return { range: { ...etcd.rangeRequestWire.empty(), ...keys(key, rangeEnd) } };
}

function put(key: string, options: Partial<etcd.PutRequest> = {}): Request {
  return { put: { ...etcd.putRequestWire.empty(), key: bytesFromText(key), ...options } };
}

/** The role `reader` reads from b to d, and writes the key w; mia has it. */
function withReader(): Users {
  const users = new Users();
  users.ask({ authRoleAdd: { name: "reader" } });
  users.grant("reader", { permType: read, ...keys("b", "c") });
  users.grant("reader", { permType: readwrite, ...keys("c", "d") });
  users.grant("reader", { permType: write, ...keys("w") });
  users.add("mia", ["reader"]);
  users.enable();
  return users;
}

function keys(key: string, rangeEnd = ""): Pick<etcd.Permission, "key" | "rangeEnd"> {
  return { key: bytesFromText(key), rangeEnd: bytesFromText(rangeEnd) };
}

describe("key permissions", () => {
  it("allow everything while authentication is off", () => {
    const users = new Users();
    assert.equal(users.may({ username: "", authRevision: 0n }, put("a")), "ok");
  });

  it("refuse anonymous users once it is on, but never the cluster itself", () => {
    const users = withReader();
    assert.equal(users.may({ username: "", authRevision: 0n }, range("b")), "USER_EMPTY");
    const own = { ...etcd.internalRaftRequestWire.empty(), leaseRevoke: { id: 1n } };
    assert.equal(
      users.auth.check(own, () => [bytesFromText("a")]),
      undefined,
    );
  });

  it("cover exactly the union of all granted ranges", () => {
    const users = withReader();
    const mia = users.as("mia");
    assert.equal(users.may(mia, range("b", "d")), "ok");
    assert.equal(users.may(mia, range("b", "d\0")), "PERMISSION_DENIED");
    assert.equal(users.may(mia, range("b", "\0")), "PERMISSION_DENIED");
    assert.equal(users.may(mia, range("a")), "PERMISSION_DENIED");
    assert.equal(users.may(mia, put("c")), "ok");
    assert.equal(users.may(mia, put("b")), "PERMISSION_DENIED");
  });

  it("let a write-only user read nothing, not even the previous value", () => {
    const users = withReader();
    const mia = users.as("mia");
    assert.equal(users.may(mia, put("w")), "ok");
    assert.equal(users.may(mia, put("w", { prevKv: true })), "PERMISSION_DENIED");
    assert.equal(users.may(mia, range("w")), "PERMISSION_DENIED");
  });

  it("are checked in both branches of a transaction, and in nested ones", () => {
    const users = withReader();
    const operation = etcd.requestOpWire.empty();
    const inner = {
      ...etcd.txnRequestWire.empty(),
      failure: [{ ...operation, requestPut: put("b").put }],
    };
    const txn = { ...etcd.txnRequestWire.empty(), success: [{ ...operation, requestTxn: inner }] };
    assert.equal(users.may(users.as("mia"), { txn }), "PERMISSION_DENIED");
    assert.equal(users.may(users.as("root"), { txn }), "ok");
  });

  it("forbid revoking or attaching to a lease with keys that the user may not write", () => {
    const users = withReader();
    const revocation = { leaseRevoke: { id: 1n } };
    users.leased = ["c"];
    assert.equal(users.may(users.as("mia"), revocation), "ok");
    users.leased = ["c", "x"];
    assert.equal(users.may(users.as("mia"), revocation), "PERMISSION_DENIED");
    assert.equal(users.may(users.as("mia"), put("c", { lease: 1n })), "PERMISSION_DENIED");
  });

  it("check a lease's keys once, however many puts of a request name it", () => {
    const users = withReader();
    users.leased = ["c", "w"];
    const one = { ...etcd.putRequestWire.empty(), key: bytesFromText("c"), lease: 1n };
    const puts = Array.from({ length: 100 }, () => one);
    const success = puts.map((requestPut) => ({ ...etcd.requestOpWire.empty(), requestPut }));
    const txn = { compare: [], success, failure: [] };
    for (const request of [{ txn }, { bulkBatch: { client: 1n, sequence: 1n, puts } }]) {
      users.lookups = 0;
      assert.equal(users.may(users.as("mia"), request), "ok");
      assert.equal(users.lookups, 3);
    }
  });

  it("refuse a user who was authenticated before users or roles changed", () => {
    const users = withReader();
    const mia = users.as("mia");
    users.ask({ authRoleAdd: { name: "other" } }, users.as("root"));
    assert.equal(users.may(mia, range("b")), "AUTH_REVISION_OLD");
    assert.equal(users.may(users.as("mia"), range("b")), "ok");
  });
});

describe("users and roles", () => {
  it("need the user root with its role before authentication begins", () => {
    const users = new Users();
    assert.equal(users.ask({ authEnable: {} }), "ROOT_USER_MISSING");
    users.add("root");
    assert.equal(users.ask({ authEnable: {} }), "ROOT_ROLE_MISSING");
    users.ask({ authUserGrantRole: { user: "root", role: "root" } });
    assert.equal(users.ask({ authEnable: {} }), "ok");
  });

  it("are changed by root alone, who cannot lock itself out", () => {
    const users = withReader();
    const root = users.as("root");
    assert.equal(
      users.ask({ authUserDelete: { name: "mia" } }, users.as("mia")),
      "PERMISSION_DENIED",
    );
    assert.equal(users.ask({ authUserDelete: { name: "mia" } }), "USER_EMPTY");
    assert.equal(users.ask({ authUserDelete: { name: "root" } }, root), "AUTH_MANAGEMENT_INVALID");
    assert.equal(users.ask({ authRoleDelete: { role: "root" } }, root), "AUTH_MANAGEMENT_INVALID");
    const revoked = { authUserRevokeRole: { name: "root", role: "root" } };
    assert.equal(users.ask(revoked, root), "AUTH_MANAGEMENT_INVALID");
  });

  it("are shown to root, and to each user as far as they are its own", () => {
    const users = withReader();
    const mia = users.as("mia");
    assert.equal(users.ask({ authUserGet: { name: "mia" } }, mia), "ok");
    assert.equal(users.ask({ authUserGet: { name: "root" } }, mia), "PERMISSION_DENIED");
    assert.equal(users.ask({ authRoleGet: { role: "reader" } }, mia), "ok");
    assert.equal(users.ask({ authUserList: {} }, mia), "PERMISSION_DENIED");
  });

  it("refuse what does not exist, exists already or makes no sense, and change nothing", () => {
    const users = withReader();
    const root = users.as("root");
    const { revision } = users.auth;
    const named = { hashedPassword: "", ...noOptions };
    const refused: readonly (readonly [Request, string])[] = [
      [{ authUserAdd: { name: "", ...named } }, "USER_EMPTY"],
      [{ authUserAdd: { name: "mia", ...named } }, "USER_EXISTS"],
      [{ authUserDelete: { name: "tom" } }, "USER_NOT_FOUND"],
      [{ authUserGrantRole: { user: "mia", role: "none" } }, "ROLE_NOT_FOUND"],
      [{ authUserRevokeRole: { name: "mia", role: "none" } }, "ROLE_NOT_GRANTED"],
      [{ authRoleAdd: { name: "" } }, "ROLE_EMPTY"],
      [{ authRoleAdd: { name: "reader" } }, "ROLE_EXISTS"],
      [{ authRoleGet: { role: "none" } }, "ROLE_NOT_FOUND"],
      [{ authRoleGrantPermission: { name: "reader", perm: undefined } }, "PERMISSION_NOT_GIVEN"],
      [
        {
          authRoleGrantPermission: { name: "reader", perm: { permType: read, ...keys("b", "a") } },
        },
        "AUTH_MANAGEMENT_INVALID",
      ],
      [{ authRoleRevokePermission: { role: "reader", ...keys("z") } }, "PERMISSION_NOT_GRANTED"],
    ];
    for (const [request, code] of refused) assert.equal(users.ask(request, root), code);
    assert.equal(users.auth.revision, revision);
  });

  it("remove a deleted role from its users", () => {
    const users = withReader();
    assert.equal(users.ask({ authRoleDelete: { role: "reader" } }, users.as("root")), "ok");
    assert.equal(users.may(users.as("mia"), range("b")), "PERMISSION_DENIED");
  });
});

const second = 1_800_000_000;

function token(issued: number, rest = "chance-of-16-chars"): string {
  return `${issued}.${rest}`;
}

function authenticate(users: Users, simpleToken: string): string {
  return users.ask({ authenticate: { name: "mia", password: "", simpleToken } });
}

function renew(users: Users, use: etcd.TokensUsed["uses"][number]): void {
  assert.equal(users.ask({ authTokensUsed: { uses: [use] } }), "ok");
}

describe("tokens", () => {
  it("stand for their user, and age from their issue or their latest renewal", () => {
    const users = withReader();
    assert.equal(authenticate(users, token(second)), "ok");
    assert.deepEqual(users.auth.token(token(second)), { user: "mia", usedSecond: second });
    for (const later of [20, 10]) renew(users, { token: token(second), second: second + later });
    assert.equal(users.auth.token(token(second))?.usedSecond, second + 20);
    const unknown = token(second, "another-one-of-it");
    renew(users, { token: unknown, second: second + 20 });
    assert.equal(users.auth.token(unknown), undefined);
  });

  it("outlive younger ones that are not used", () => {
    const users = withReader();
    const [used, unused] = [token(second), token(second + 1)];
    for (const one of [used, unused]) authenticate(users, one);
    renew(users, { token: used, second: second + 200 });
    authenticate(users, token(second + 400));
    assert.equal(users.auth.token(used)?.user, "mia");
    assert.equal(users.auth.token(unused), undefined);
  });

  it("are revoked by a password change, and all by disabling authentication", () => {
    const users = withReader();
    const root = users.as("root");
    authenticate(users, token(second));
    const changed = { name: "mia", password: "", hashedPassword: "new" };
    users.ask({ authUserChangePassword: changed }, root);
    assert.equal(users.auth.token(token(second)), undefined);
    authenticate(users, token(second));
    users.ask({ authDisable: {} }, users.as("root"));
    assert.equal(users.auth.token(token(second)), undefined);
  });

  it("are forgotten when a newer one makes them too old", () => {
    const users = withReader();
    authenticate(users, token(second));
    authenticate(users, token(second + tokenLimits.ageSecondsMax + 1));
    assert.equal(users.auth.token(token(second)), undefined);
  });

  it("are never issued to a user without a password, or in an invalid format", () => {
    const users = withReader();
    const guest = {
      name: "guest",
      hashedPassword: "",
      password: "",
      options: { noPassword: true },
    };
    users.ask({ authUserAdd: guest }, users.as("root"));
    const asked = { name: "guest", password: "", simpleToken: token(second) };
    assert.equal(users.ask({ authenticate: asked }), "AUTH_FAILED");
    assert.equal(authenticate(users, "free text"), "AUTH_FAILED");
    assert.equal(new Users().ask({ authenticate: asked }), "AUTH_NOT_ENABLED");
  });
});
