/** etcdserverpb.Auth. Passwords are hashed here: the log never holds one. */
import { randomBytes } from "node:crypto";
import { assert } from "@pyralog/chain/base";
import { etcd, type Message } from "@pyralog/chain/codec";
import { ClusterError, type AuthResponse } from "#cluster/mvcc";
import type { ClusterHandler } from "../cluster-handler.ts";
import { unary, type Caller, type Method, type Methods } from "#api/grpc";
import { sharedPasswords, type Passwords } from "../passwords.ts";

/** Retries, because users and roles may change between the password check and the token. */
const authenticationsMax = 10;

export function authMethods(handler: ClusterHandler): Methods {
  const passwords = sharedPasswords;
  return {
    ...switchMethods(handler),
    ...userMethods(handler, passwords),
    ...roleMethods(handler),
    "/etcdserverpb.Auth/Authenticate": unary(
      { request: etcd.authenticateRequestWire, response: etcd.authenticateResponseWire },
      (request, caller) => authenticate(handler, { request, caller, passwords }),
    ),
  };
}

type AuthRequests = Pick<
  etcd.InternalRaftRequest,
  Extract<keyof etcd.InternalRaftRequest, `auth${string}`>
>;

/** A method that is one log entry, and whose response is the result of applying it. */
function ordered<Request, Response extends AuthResponse>(
  handler: ClusterHandler,
  method: {
    readonly request: Message<Request>;
    readonly response: Message<Response>;
    readonly toLog: (request: Request) => Partial<AuthRequests> | Promise<Partial<AuthRequests>>;
  },
): Method {
  return unary(method, async (request, caller) => {
    await handler.requireUser(caller);
    const outcome = await handler.propose(await method.toLog(request), caller);
    assert(outcome.kind === "auth", "a request about users is answered as one");
    const response = { ...method.response.empty(), ...outcome.response };
    return { ...response, header: handler.header(outcome.revision) };
  });
}

function switchMethods(handler: ClusterHandler): Methods {
  return {
    "/etcdserverpb.Auth/AuthEnable": ordered(handler, {
      request: etcd.authEnableRequestWire,
      response: etcd.authEnableResponseWire,
      toLog: (authEnable) => ({ authEnable }),
    }),
    "/etcdserverpb.Auth/AuthDisable": ordered(handler, {
      request: etcd.authDisableRequestWire,
      response: etcd.authDisableResponseWire,
      toLog: (authDisable) => ({ authDisable }),
    }),
    "/etcdserverpb.Auth/AuthStatus": ordered(handler, {
      request: etcd.authStatusRequestWire,
      response: etcd.authStatusResponseWire,
      toLog: (authStatus) => ({ authStatus }),
    }),
  };
}

function userMethods(handler: ClusterHandler, passwords: Passwords): Methods {
  return {
    "/etcdserverpb.Auth/UserAdd": ordered(handler, {
      request: etcd.authUserAddRequestWire,
      response: etcd.authUserAddResponseWire,
      toLog: async (request) => {
        const hasNoPassword = request.options?.noPassword ?? false;
        const hashedPassword = hasNoPassword ? "" : await passwords.hash(request.password);
        return { authUserAdd: { ...request, password: "", hashedPassword } };
      },
    }),
    "/etcdserverpb.Auth/UserChangePassword": ordered(handler, {
      request: etcd.authUserChangePasswordRequestWire,
      response: etcd.authUserChangePasswordResponseWire,
      toLog: async (request) => {
        const hashedPassword = await passwords.hash(request.password);
        return { authUserChangePassword: { ...request, password: "", hashedPassword } };
      },
    }),
    "/etcdserverpb.Auth/UserGet": ordered(handler, {
      request: etcd.authUserGetRequestWire,
      response: etcd.authUserGetResponseWire,
      toLog: (authUserGet) => ({ authUserGet }),
    }),
    "/etcdserverpb.Auth/UserList": ordered(handler, {
      request: etcd.authUserListRequestWire,
      response: etcd.authUserListResponseWire,
      toLog: (authUserList) => ({ authUserList }),
    }),
    "/etcdserverpb.Auth/UserDelete": ordered(handler, {
      request: etcd.authUserDeleteRequestWire,
      response: etcd.authUserDeleteResponseWire,
      toLog: (authUserDelete) => ({ authUserDelete }),
    }),
    "/etcdserverpb.Auth/UserGrantRole": ordered(handler, {
      request: etcd.authUserGrantRoleRequestWire,
      response: etcd.authUserGrantRoleResponseWire,
      toLog: (authUserGrantRole) => ({ authUserGrantRole }),
    }),
    "/etcdserverpb.Auth/UserRevokeRole": ordered(handler, {
      request: etcd.authUserRevokeRoleRequestWire,
      response: etcd.authUserRevokeRoleResponseWire,
      toLog: (authUserRevokeRole) => ({ authUserRevokeRole }),
    }),
  };
}

function roleMethods(handler: ClusterHandler): Methods {
  return {
    "/etcdserverpb.Auth/RoleAdd": ordered(handler, {
      request: etcd.authRoleAddRequestWire,
      response: etcd.authRoleAddResponseWire,
      toLog: (authRoleAdd) => ({ authRoleAdd }),
    }),
    "/etcdserverpb.Auth/RoleGet": ordered(handler, {
      request: etcd.authRoleGetRequestWire,
      response: etcd.authRoleGetResponseWire,
      toLog: (authRoleGet) => ({ authRoleGet }),
    }),
    "/etcdserverpb.Auth/RoleList": ordered(handler, {
      request: etcd.authRoleListRequestWire,
      response: etcd.authRoleListResponseWire,
      toLog: (authRoleList) => ({ authRoleList }),
    }),
    "/etcdserverpb.Auth/RoleDelete": ordered(handler, {
      request: etcd.authRoleDeleteRequestWire,
      response: etcd.authRoleDeleteResponseWire,
      toLog: (authRoleDelete) => ({ authRoleDelete }),
    }),
    "/etcdserverpb.Auth/RoleGrantPermission": ordered(handler, {
      request: etcd.authRoleGrantPermissionRequestWire,
      response: etcd.authRoleGrantPermissionResponseWire,
      toLog: (authRoleGrantPermission) => ({ authRoleGrantPermission }),
    }),
    "/etcdserverpb.Auth/RoleRevokePermission": ordered(handler, {
      request: etcd.authRoleRevokePermissionRequestWire,
      response: etcd.authRoleRevokePermissionResponseWire,
      toLog: (authRoleRevokePermission) => ({ authRoleRevokePermission }),
    }),
  };
}

/** The token is issued only if the auth state is unchanged since the password check. */
async function authenticate(
  handler: ClusterHandler,
  asked: {
    readonly request: etcd.AuthenticateRequest;
    readonly caller: Caller;
    readonly passwords: Passwords;
  },
): Promise<etcd.AuthenticateResponse> {
  const { name, password } = asked.request;
  const { auth } = handler.backend.machine;
  await handler.readBarrier();
  for (let attempt = 0; attempt < authenticationsMax; attempt++) {
    if (!auth.isEnabled) throw new ClusterError("AUTH_NOT_ENABLED");
    const { revision } = auth;
    const isRight = await asked.passwords.isRight(password, auth.hashedPasswordOf(name));
    if (!isRight) throw new ClusterError("AUTH_FAILED");
    const secret = randomBytes(24).toString("base64url");
    const tag = handler.replicator?.sharding.users.tag ?? "";
    const simpleToken = `${handler.nowSecond()}.${secret}${tag}`;
    const authenticated = { name, password: "", simpleToken };
    const outcome = await handler.proposeAsNobody({ authenticate: authenticated });
    assert(outcome.kind === "auth", "an authentication is answered as one");
    if (revision !== auth.revision) continue;
    return { header: handler.header(outcome.revision), token: simpleToken };
  }
  throw new ClusterError("AUTH_REVISION_OLD");
}
