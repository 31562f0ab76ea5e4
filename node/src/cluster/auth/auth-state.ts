/**
 * Users, roles and tokens in the machine's store. Every change to permissions raises the auth
 * revision, and a request that was checked against an older one is refused.
 */
import { bytesFromText, compareBytes, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { MachineStore } from "#cluster/mvcc";

const enabledName = "auth/enabled";
const revisionName = "auth/revision";
const epochName = "auth/epoch";
const userPrefix = "auth/user/";
const rolePrefix = "auth/role/";
const tokenPrefix = "auth/token/";
const tokenUsePrefix = "auth/token-use/";

/** The name of the superuser, and of its role. */
export const root = "root";

export class AuthState {
  readonly #store: MachineStore;

  constructor(store: MachineStore) {
    this.#store = store;
  }

  get isEnabled(): boolean {
    return this.#store.get(enabledName) !== undefined;
  }

  set isEnabled(isEnabled: boolean) {
    if (isEnabled) this.#store.set(enabledName, bytesFromText("yes"));
    else this.#store.delete(enabledName);
  }

  /** A new cluster starts at 1, since zero means anonymous. */
  get revision(): bigint {
    const stored = this.#store.get(revisionName);
    return stored === undefined ? 1n : BigInt(textFromBytes(stored));
  }

  raiseRevision(): void {
    this.#store.set(revisionName, bytesFromText(String(this.revision + 1n)));
  }

  /** Changes when authentication is disabled, so that a shard that missed it ends its tokens. */
  get epoch(): number {
    const stored = this.#store.get(epochName);
    return stored === undefined ? 0 : Number(textFromBytes(stored));
  }

  set epoch(epoch: number) {
    if (epoch !== this.epoch) this.#store.set(epochName, bytesFromText(String(epoch)));
  }

  user(name: string): etcd.User | undefined {
    const stored = this.#store.get(userPrefix + name);
    return stored === undefined ? undefined : etcd.userWire.decode(stored);
  }

  /** Sorted by name, in byte order. */
  users(): readonly etcd.User[] {
    const users = this.#store.scan(userPrefix).map(([, stored]) => etcd.userWire.decode(stored));
    return users.toSorted((one, other) => compareBytes(one.name, other.name));
  }

  putUser(user: etcd.User): void {
    this.#store.set(userPrefix + textFromBytes(user.name), etcd.userWire.encode(user));
  }

  deleteUser(name: string): void {
    this.#store.delete(userPrefix + name);
  }

  role(name: string): etcd.Role | undefined {
    const stored = this.#store.get(rolePrefix + name);
    return stored === undefined ? undefined : etcd.roleWire.decode(stored);
  }

  roles(): readonly etcd.Role[] {
    const roles = this.#store.scan(rolePrefix).map(([, stored]) => etcd.roleWire.decode(stored));
    return roles.toSorted((one, other) => compareBytes(one.name, other.name));
  }

  putRole(role: etcd.Role): void {
    this.#store.set(rolePrefix + textFromBytes(role.name), etcd.roleWire.encode(role));
  }

  deleteRole(name: string): void {
    this.#store.delete(rolePrefix + name);
  }

  userOfToken(token: string): string | undefined {
    const stored = this.#store.get(tokenPrefix + token);
    return stored === undefined ? undefined : textFromBytes(stored);
  }

  /** All tokens with their users, the oldest first. */
  tokens(): readonly { readonly token: string; readonly user: string }[] {
    const start = tokenPrefix.length;
    return this.#store.scan(tokenPrefix).map(([name, stored]) => ({
      token: name.slice(start),
      user: textFromBytes(stored),
    }));
  }

  putToken(token: string, user: string): void {
    this.#store.set(tokenPrefix + token, bytesFromText(user));
  }

  /** The time of the token's last renewal in seconds, if any. */
  tokenUse(token: string): number | undefined {
    const stored = this.#store.get(tokenUsePrefix + token);
    return stored === undefined ? undefined : Number(textFromBytes(stored));
  }

  putTokenUse(token: string, second: number): void {
    this.#store.set(tokenUsePrefix + token, bytesFromText(String(second)));
  }

  deleteToken(token: string): void {
    if (this.tokenUse(token) !== undefined) this.#store.delete(tokenUsePrefix + token);
    this.#store.delete(tokenPrefix + token);
  }
}
