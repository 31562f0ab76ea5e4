/** Encodes users and roles, without tokens, for the root shard to copy to the others. */
import { equalBytes, textFromBytes } from "@pyralog/chain/base";
import { bool, etcd, message, repeated, safeUint64 } from "@pyralog/chain/codec";
import type { AuthState } from "./auth-state.ts";

const usersWire = message("pyralog.cluster.Users", {
  isEnabled: bool(1),
  users: repeated(2, etcd.userWire),
  roles: repeated(3, etcd.roleWire),
  epoch: safeUint64(4),
});

export function encodeUsers(state: AuthState, epoch: number): Uint8Array {
  const { isEnabled } = state;
  return usersWire.encode({ isEnabled, users: state.users(), roles: state.roles(), epoch }).slice();
}

/** Revokes the tokens of users who are gone or have another password, and of another epoch. */
export function replaceUsers(state: AuthState, encoded: Uint8Array): void {
  const { isEnabled, users, roles, epoch } = usersWire.decode(encoded);
  const passwords = new Map(users.map(({ name, password }) => [textFromBytes(name), password]));
  for (const { token, user } of state.tokens()) {
    const [before, after] = [state.user(user)?.password, passwords.get(user)];
    const isSame = before !== undefined && after !== undefined && equalBytes(before, after);
    if (!isEnabled || !isSame || epoch !== state.epoch) state.deleteToken(token);
  }
  for (const { name } of state.users()) state.deleteUser(textFromBytes(name));
  for (const { name } of state.roles()) state.deleteRole(textFromBytes(name));
  for (const user of users) state.putUser(user);
  for (const role of roles) state.putRole(role);
  state.isEnabled = isEnabled;
  state.epoch = epoch;
  state.raiseRevision();
}
