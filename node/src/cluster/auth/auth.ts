/**
 * A cluster's users, roles and tokens, changed only by its log. Passwords are hashed and tokens
 * generated before a request enters the log, so nothing here is random or slow.
 */
import {
  emptyBytes,
  hexFromBytes,
  ok,
  refused,
  textFromBytes,
  type Result,
} from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { sha256 } from "@pyralog/chain/crypto";
import {
  ClusterError,
  featureLevel,
  type AuthResponse,
  type MachineStore,
  type LeaseKeys,
} from "#cluster/mvcc";
import { Access, nobody, type Identity } from "./access.ts";
import { AuthState, root } from "./auth-state.ts";
import { encodeUsers, replaceUsers } from "./copy-users.ts";
import { checkAccess } from "./request-access.ts";
import { addRole, deleteRole, getRole, grantPermission, revokePermission } from "./roles.ts";
import { issuedSecondOf, removeOldTokens, renewTokens, usedSecondOf } from "./tokens.ts";
import { addUser, changePassword, deleteUser, done, grantRole, revokeRole } from "./users.ts";

type Answer = Result<AuthResponse, ClusterError>;

export class Auth {
  /** For reads, which do not go through the log. */
  readonly access: Access;
  readonly #state: AuthState;
  readonly #level: () => number;

  constructor(store: MachineStore, level: () => number) {
    this.#level = level;
    this.#state = new AuthState(store);
    this.access = new Access(this.#state);
  }

  get isEnabled(): boolean {
    return this.#state.isEnabled;
  }

  get revision(): bigint {
    return this.#state.revision;
  }

  /** Returns undefined if the user does not exist or has no password. */
  hashedPasswordOf(name: string): string | undefined {
    const user = this.#state.user(name);
    return user === undefined || user.options?.noPassword === true
      ? undefined
      : textFromBytes(user.password);
  }

  /** The token's user, and the second from which its age is counted. It may have expired. */
  token(token: string): { readonly user: string; readonly usedSecond: number } | undefined {
    const user = this.#state.userOfToken(token);
    return user === undefined ? undefined : { user, usedSecond: usedSecondOf(this.#state, token) };
  }

  /** Equal on two shards only if both have the same password for the user, and the same epoch. */
  stampOf(name: string): string {
    const hashed = this.#state.user(name)?.password ?? emptyBytes;
    return `${this.#state.epoch}.${hexFromBytes(sha256(hashed))}`;
  }

  /** Encodes users and roles for `replace` on another shard. A first-level one keeps no epoch. */
  snapshot({ hasEpoch }: { readonly hasEpoch: boolean }): Uint8Array {
    return encodeUsers(this.#state, hasEpoch ? this.#state.epoch : 0);
  }

  replace(snapshot: Uint8Array): void {
    replaceUsers(this.#state, snapshot);
  }

  /** Call after the store was loaded. */
  loaded(): void {
    this.access.forget();
  }

  /** Checks that the header's user may make this request. */
  check(request: etcd.InternalRaftRequest, leases: LeaseKeys): ClusterError | undefined {
    const who = request.header;
    // A request without a header comes from the cluster itself, such as a lease expiry.
    if (!this.#state.isEnabled || who === undefined) return undefined;
    return checkAccess({ access: this.access, who, leases }, request);
  }

  /** Applies one of the `auth*` requests. */
  apply(request: etcd.InternalRaftRequest): Answer {
    const { authenticate, authTokensUsed } = request;
    if (authenticate !== undefined) return this.#authenticate(authenticate, authTokensUsed);
    if (authTokensUsed === undefined) return this.#applyAs(request.header ?? nobody, request);
    renewTokens(this.#state, authTokensUsed);
    return ok(done);
  }

  #applyAs(who: Identity, request: etcd.InternalRaftRequest): Answer {
    const { authUserGet, authRoleGet } = request;
    const refusal = this.access.administer(who);
    if (authUserGet !== undefined) {
      const isOwn = authUserGet.name === who.username;
      return refusal === undefined || isOwn ? this.#user(authUserGet) : refused(refusal);
    }
    if (authRoleGet !== undefined) {
      const isOwn = this.#hasRole(who, authRoleGet.role);
      return refusal === undefined || isOwn ? getRole(this.#state, authRoleGet) : refused(refusal);
    }
    if (refusal !== undefined) return refused(refusal);
    return this.#applyToUsers(request) ?? this.#applyToRoles(request) ?? this.#switch(request);
  }

  #applyToUsers(request: etcd.InternalRaftRequest): Answer | undefined {
    const state = this.#state;
    const { authUserAdd, authUserDelete, authUserChangePassword } = request;
    const { authUserGrantRole, authUserRevokeRole, authUserList } = request;
    if (authUserAdd !== undefined) return addUser(state, authUserAdd);
    if (authUserDelete !== undefined) return deleteUser(state, authUserDelete);
    if (authUserChangePassword !== undefined) return changePassword(state, authUserChangePassword);
    if (authUserGrantRole !== undefined) return grantRole(state, authUserGrantRole);
    if (authUserRevokeRole !== undefined) return revokeRole(state, authUserRevokeRole);
    if (authUserList === undefined) return undefined;
    return ok({ ...done, users: state.users().map(({ name }) => textFromBytes(name)) });
  }

  #applyToRoles(request: etcd.InternalRaftRequest): Answer | undefined {
    const state = this.#state;
    const { authRoleAdd, authRoleDelete, authRoleList } = request;
    const { authRoleGrantPermission, authRoleRevokePermission } = request;
    if (authRoleAdd !== undefined) return addRole(state, authRoleAdd);
    if (authRoleDelete !== undefined) return deleteRole(state, authRoleDelete);
    if (authRoleGrantPermission !== undefined) {
      return grantPermission(state, authRoleGrantPermission);
    }
    if (authRoleRevokePermission !== undefined) {
      return revokePermission(state, authRoleRevokePermission);
    }
    if (authRoleList === undefined) return undefined;
    return ok({ ...done, roles: state.roles().map(({ name }) => textFromBytes(name)) });
  }

  #switch({ authEnable, authDisable }: etcd.InternalRaftRequest): Answer {
    const state = this.#state;
    if (authEnable !== undefined) return this.#enable();
    if (authDisable === undefined) {
      return ok({ ...done, enabled: state.isEnabled, authRevision: state.revision });
    }
    if (!state.isEnabled) return ok(done);
    state.isEnabled = false;
    if (this.#level() >= featureLevel.recovery) state.epoch = Number(state.revision);
    for (const { token } of state.tokens()) state.deleteToken(token);
    state.raiseRevision();
    return ok(done);
  }

  #enable(): Answer {
    const user = this.#state.user(root);
    if (this.#state.isEnabled) return ok(done);
    if (user === undefined) return refused(new ClusterError("ROOT_USER_MISSING"));
    if (!user.roles.includes(root)) return refused(new ClusterError("ROOT_ROLE_MISSING"));
    this.#state.isEnabled = true;
    return ok(done);
  }

  /**
   * The proposer has already checked the password. A token that another shard issued comes with
   * its last use, and with that shard's `stampOf` the user in place of a password.
   */
  #authenticate(
    { name, password: stamp, simpleToken }: etcd.InternalAuthenticateRequest,
    used: etcd.TokensUsed | undefined,
  ): Answer {
    if (!this.#state.isEnabled) return refused(new ClusterError("AUTH_NOT_ENABLED"));
    const issued = issuedSecondOf(simpleToken);
    if (issued === undefined || this.hashedPasswordOf(name) === undefined) {
      return refused(new ClusterError("AUTH_FAILED"));
    }
    if (used !== undefined && stamp !== this.stampOf(name)) {
      return refused(new ClusterError("AUTH_TOKEN_INVALID"));
    }
    this.#state.putToken(simpleToken, name);
    if (used !== undefined) renewTokens(this.#state, used);
    removeOldTokens(this.#state, issued);
    return ok({ ...done, token: simpleToken });
  }

  #user({ name }: etcd.AuthUserGetRequest): Answer {
    const user = this.#state.user(name);
    if (user === undefined) return refused(new ClusterError("USER_NOT_FOUND"));
    return ok({ ...done, roles: user.roles });
  }

  #hasRole({ username }: Identity, role: string): boolean {
    return this.#state.user(username)?.roles.includes(role) ?? false;
  }
}
