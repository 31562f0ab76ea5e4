/** etcdserverpb.Auth. Passwords are hashed here: the log never holds one. */
import { randomBytes } from "node:crypto";
import { assert } from "@pyralog/chain/base";
import { etcd, type Message } from "@pyralog/chain/codec";
import { ClusterError, type AuthResponse } from "#cluster/mvcc";
import type { ClusterHandler } from "../cluster-handler.ts";
import { unary, type Caller, type Method, type Methods } from "#api/grpc";
import { Passwords } from "../passwords.ts";

/** Users and roles may change between a look at a password and the token for it. */
const authenticationsMax = 10;

export function authMethods(door: ClusterHandler): Methods {
  const passwords = new Passwords();
  return {
    ...switchMethods(door),
    ...userMethods(door, passwords),
    ...roleMethods(door),
    "/etcdserverpb.Auth/Authenticate": unary(
      { request: etcd.authenticateRequestWire, response: etcd.authenticateResponseWire },
      (request, caller) => authenticate(door, { request, caller, passwords }),
    ),
  };
}

type AuthRequests = Pick<
  etcd.InternalRaftRequest,
  Extract<keyof etcd.InternalRaftRequest, `auth${string}`>
>;

/** A method that is one request in the log, and whose answer is what applying it gave. */
function ordered<Request, Response extends AuthResponse>(
  door: ClusterHandler,
  method: {
    readonly request: Message<Request>;
    readonly response: Message<Response>;
    readonly toLog: (request: Request) => Partial<AuthRequests> | Promise<Partial<AuthRequests>>;
  },
): Method {
  return unary(method, async (request, caller) => {
    const outcome = await door.propose(await method.toLog(request), caller);
    assert(outcome.kind === "auth", "a request about users is answered as one");
    const response = { ...method.response.empty(), ...outcome.response };
    return { ...response, header: door.header(outcome.revision) };
  });
}

function switchMethods(door: ClusterHandler): Methods {
  return {
    "/etcdserverpb.Auth/AuthEnable": ordered(door, {
      request: etcd.authEnableRequestWire,
      response: etcd.authEnableResponseWire,
      toLog: (authEnable) => ({ authEnable }),
    }),
    "/etcdserverpb.Auth/AuthDisable": ordered(door, {
      request: etcd.authDisableRequestWire,
      response: etcd.authDisableResponseWire,
      toLog: (authDisable) => ({ authDisable }),
    }),
    "/etcdserverpb.Auth/AuthStatus": ordered(door, {
      request: etcd.authStatusRequestWire,
      response: etcd.authStatusResponseWire,
      toLog: (authStatus) => ({ authStatus }),
    }),
  };
}

function userMethods(door: ClusterHandler, passwords: Passwords): Methods {
  return {
    "/etcdserverpb.Auth/UserAdd": ordered(door, {
      request: etcd.authUserAddRequestWire,
      response: etcd.authUserAddResponseWire,
      toLog: async (request) => {
        const hasNoPassword = request.options?.noPassword ?? false;
        const hashedPassword = hasNoPassword ? "" : await passwords.hash(request.password);
        return { authUserAdd: { ...request, password: "", hashedPassword } };
      },
    }),
    "/etcdserverpb.Auth/UserChangePassword": ordered(door, {
      request: etcd.authUserChangePasswordRequestWire,
      response: etcd.authUserChangePasswordResponseWire,
      toLog: async (request) => {
        const hashedPassword = await passwords.hash(request.password);
        return { authUserChangePassword: { ...request, password: "", hashedPassword } };
      },
    }),
    "/etcdserverpb.Auth/UserGet": ordered(door, {
      request: etcd.authUserGetRequestWire,
      response: etcd.authUserGetResponseWire,
      toLog: (authUserGet) => ({ authUserGet }),
    }),
    "/etcdserverpb.Auth/UserList": ordered(door, {
      request: etcd.authUserListRequestWire,
      response: etcd.authUserListResponseWire,
      toLog: (authUserList) => ({ authUserList }),
    }),
    "/etcdserverpb.Auth/UserDelete": ordered(door, {
      request: etcd.authUserDeleteRequestWire,
      response: etcd.authUserDeleteResponseWire,
      toLog: (authUserDelete) => ({ authUserDelete }),
    }),
    "/etcdserverpb.Auth/UserGrantRole": ordered(door, {
      request: etcd.authUserGrantRoleRequestWire,
      response: etcd.authUserGrantRoleResponseWire,
      toLog: (authUserGrantRole) => ({ authUserGrantRole }),
    }),
    "/etcdserverpb.Auth/UserRevokeRole": ordered(door, {
      request: etcd.authUserRevokeRoleRequestWire,
      response: etcd.authUserRevokeRoleResponseWire,
      toLog: (authUserRevokeRole) => ({ authUserRevokeRole }),
    }),
  };
}

function roleMethods(door: ClusterHandler): Methods {
  return {
    "/etcdserverpb.Auth/RoleAdd": ordered(door, {
      request: etcd.authRoleAddRequestWire,
      response: etcd.authRoleAddResponseWire,
      toLog: (authRoleAdd) => ({ authRoleAdd }),
    }),
    "/etcdserverpb.Auth/RoleGet": ordered(door, {
      request: etcd.authRoleGetRequestWire,
      response: etcd.authRoleGetResponseWire,
      toLog: (authRoleGet) => ({ authRoleGet }),
    }),
    "/etcdserverpb.Auth/RoleList": ordered(door, {
      request: etcd.authRoleListRequestWire,
      response: etcd.authRoleListResponseWire,
      toLog: (authRoleList) => ({ authRoleList }),
    }),
    "/etcdserverpb.Auth/RoleDelete": ordered(door, {
      request: etcd.authRoleDeleteRequestWire,
      response: etcd.authRoleDeleteResponseWire,
      toLog: (authRoleDelete) => ({ authRoleDelete }),
    }),
    "/etcdserverpb.Auth/RoleGrantPermission": ordered(door, {
      request: etcd.authRoleGrantPermissionRequestWire,
      response: etcd.authRoleGrantPermissionResponseWire,
      toLog: (authRoleGrantPermission) => ({ authRoleGrantPermission }),
    }),
    "/etcdserverpb.Auth/RoleRevokePermission": ordered(door, {
      request: etcd.authRoleRevokePermissionRequestWire,
      response: etcd.authRoleRevokePermissionResponseWire,
      toLog: (authRoleRevokePermission) => ({ authRoleRevokePermission }),
    }),
  };
}

/** A token is good for what was true when its password was looked at. */
async function authenticate(
  door: ClusterHandler,
  asked: {
    readonly request: etcd.AuthenticateRequest;
    readonly caller: Caller;
    readonly passwords: Passwords;
  },
): Promise<etcd.AuthenticateResponse> {
  const { name, password } = asked.request;
  const { auth } = door.backend.machine;
  await door.readBarrier();
  for (let attempt = 0; attempt < authenticationsMax; attempt++) {
    if (!auth.isEnabled) throw new ClusterError("AUTH_NOT_ENABLED");
    const { revision } = auth;
    const isRight = await asked.passwords.isRight(password, auth.hashedPasswordOf(name));
    if (!isRight) throw new ClusterError("AUTH_FAILED");
    const simpleToken = `${String(door.nowSecond())}.${randomBytes(24).toString("base64url")}`;
    const authenticated = { name, password: "", simpleToken };
    const outcome = await door.proposeAsNobody({ authenticate: authenticated });
    assert(outcome.kind === "auth", "an authentication is answered as one");
    if (revision !== auth.revision) continue;
    return { header: door.header(outcome.revision), token: simpleToken };
  }
  throw new ClusterError("AUTH_REVISION_OLD");
}
