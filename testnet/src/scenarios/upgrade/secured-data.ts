/** The data of a `MixedNetwork`'s first cluster, as its administrator sees it over TLS. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { bytesFromText, defined, textFromBytes } from "@pyralog/chain/base";
import { etcd, type Message } from "@pyralog/chain/codec";
import { DataNode } from "@pyralog/sdk/data";
import { violation } from "#checkers";
import type { NetworkNode } from "#processes";
import { Load } from "../record-load.ts";
import type { MixedNetwork } from "./mixed-network.ts";

const user = { name: "root", password: "the password of a soak" };
const retryMsMax = 90_000;
const pageKeys = 5000;
/** More than the log keeps for a member that is down, even before the last checkpoint. */
const ballast = { puts: 64, value: new Uint8Array(1_000_000).fill(1) };

const methods = {
  addUser: ["Auth/UserAdd", etcd.authUserAddRequestWire, etcd.authUserAddResponseWire],
  grantRole: [
    "Auth/UserGrantRole",
    etcd.authUserGrantRoleRequestWire,
    etcd.authUserGrantRoleResponseWire,
  ],
  enable: ["Auth/AuthEnable", etcd.authEnableRequestWire, etcd.authEnableResponseWire],
  put: ["KV/Put", etcd.putRequestWire, etcd.putResponseWire],
  range: ["KV/Range", etcd.rangeRequestWire, etcd.rangeResponseWire],
  compact: ["KV/Compact", etcd.compactionRequestWire, etcd.compactionResponseWire],
  hashKV: ["Maintenance/HashKV", etcd.hashKVRequestWire, etcd.hashKVResponseWire],
} as const;

export class SecuredData {
  /** For `pyralogd` commands that call the cluster. */
  readonly flags: readonly string[];
  readonly #members: readonly NetworkNode[];
  readonly #ca: string;
  readonly #connections = new Map<NetworkNode, DataNode>();
  #hasUsers = false;

  constructor({ root, members, certificate }: MixedNetwork) {
    const passwordFile = join(root, "password");
    writeFileSync(passwordFile, user.password, { mode: 0o600 });
    this.flags = ["--user", user.name, "--password-file", passwordFile];
    this.#members = members;
    this.#ca = readFileSync(certificate, "utf8");
  }

  /** Returns the connection at once; it can be used when `ready` resolves. */
  readonly connect = (address: string): { data: DataNode; ready: Promise<void> } => {
    const data = new DataNode(`https://${address}`, { ca: this.#ca });
    return { data, ready: this.#hasUsers ? data.signIn(user) : Promise.resolve() };
  };

  async enableAuthentication(): Promise<void> {
    const node = defined(this.#members[0], "there are members");
    await retried("authentication is enabled", async () => {
      await this.#at(node, methods.addUser)(user).catch(unlessDone);
      await this.#at(node, methods.grantRole)({ user: user.name, role: "root" }).catch(unlessDone);
      await this.#at(node, methods.enable)({}).catch(unlessDone);
    });
    this.#hasUsers = true;
    this.close();
  }

  close(): void {
    for (const data of this.#connections.values()) data.close();
    this.#connections.clear();
  }

  /** Makes a member that is down need a transfer of the whole state. */
  async outrunLog(through: NetworkNode): Promise<void> {
    const pair = { key: bytesFromText("ballast"), value: ballast.value };
    for (let count = 0; count < ballast.puts; count++) {
      await retried("a large value is written", () => this.#at(through, methods.put)(pair));
    }
    const { revision } = await this.#page(through, "ballast!");
    await this.#at(through, methods.compact)({ revision });
  }

  /** @throws Violation unless every member has all these keys, and the same hash of its history */
  async check(acknowledged: ReadonlySet<string>): Promise<void> {
    const expected = [...acknowledged];
    let revision = 0n;
    for (const node of this.#members) {
      const stored = new Set<string>();
      for (let from: string | undefined = Load.prefix; from !== undefined;) {
        const page = await this.#page(node, from);
        for (const key of page.keys) stored.add(key);
        revision = page.revision;
        from = page.more ? `${page.keys.at(-1)}\0` : undefined;
      }
      const lost = expected.find((key) => !stored.has(key));
      if (lost !== undefined) throw new Error(`${node.name} has lost the acknowledged ${lost}`);
    }
    const hashes = new Set<number>();
    for (const node of this.#members) {
      const ask = () => this.#at(node, methods.hashKV)({ revision });
      hashes.add((await retried(`${node.name} has revision ${revision}`, ask)).hash);
    }
    if (hashes.size > 1) throw new Error(`the members' hashes differ at revision ${revision}`);
  }

  /** Only keys that were written once, with their own name as value. */
  async #page(
    node: NetworkNode,
    from: string,
  ): Promise<{ keys: readonly string[]; more: boolean; revision: bigint }> {
    const range = { key: bytesFromText(from), rangeEnd: bytesFromText("load0") };
    const { kvs, more, header } = await retried(`${node.name} can be read`, () =>
      this.#at(node, methods.range)({ ...range, limit: BigInt(pageKeys) }),
    );
    const keys = kvs
      .filter(
        ({ key, value, version }) => version === 1n && textFromBytes(value) === textFromBytes(key),
      )
      .map(({ key }) => textFromBytes(key));
    return { keys, more, revision: header?.revision ?? 0n };
  }

  /** Connections are kept until a call fails, because signing in is slow. */
  #at<Request, Response>(
    node: NetworkNode,
    [name, request, response]: readonly [string, Message<Request>, Message<Response>],
  ): (fields: Partial<Request>) => Promise<Response> {
    return async (fields) => {
      const kept = this.#connections.get(node);
      const { data, ready } = kept === undefined ? this.connect(node.etcd) : { data: kept };
      this.#connections.set(node, data);
      try {
        await ready;
        const method = { path: `etcdserverpb.${name}`, request, response };
        return await data.call(method, { ...request.empty(), ...fields });
      } catch (error) {
        this.#connections.delete(node);
        data.close();
        throw error;
      }
    };
  }
}

/** A retry may find its earlier attempt applied. */
function unlessDone(error: unknown): void {
  if (!/already exists|user name is empty/.test(String(error))) throw error;
}

/** Repeats a call that an election may fail. @throws Violation `LIVENESS` with the last error */
export async function retried<Value>(claim: string, call: () => Promise<Value>): Promise<Value> {
  for (const endMs = performance.now() + retryMsMax; ; await sleep(200)) {
    try {
      return await call();
    } catch (error) {
      if (performance.now() > endMs) throw violation("LIVENESS", { claim, error: String(error) });
    }
  }
}
