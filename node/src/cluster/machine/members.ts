/**
 * Who belongs to a cluster, as the log's configuration changes say it. Raft knows members by number
 * alone; here are their names and addresses. A member is dialled at `tcp://NODE_ID@HOST:PORT`.
 * etcd's own tools know no such scheme, so that `http` says the same.
 */
import { bigEndian, bytesFromText, concatBytes, fromBigEndian } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { sha256 } from "@pyralog/chain/crypto";

/** Raft's numbers are exact in a `number`, and never 0. */
const idBytes = 6;
const clusterIdBytes = 8;
const peerUrlPattern = /^(?:tcp|http):\/\/(?<node>[0-9A-Za-z]+)@(?<address>[^/@]+:\d{1,5})$/;

export interface PeerAddressed {
  /** The id that belongs to the member's node key. */
  readonly node: string;
  readonly address: string;
}

export function peerUrl({ node, address }: PeerAddressed): string {
  return `tcp://${node}@${address}`;
}

/** Nothing where the URL names no node. */
export function peerFromUrl(url: string): PeerAddressed | undefined {
  const { node, address } = peerUrlPattern.exec(url)?.groups ?? {};
  return node === undefined || address === undefined ? undefined : { node, address };
}

/** The same for one node, whatever cluster it joins and however often. */
export function memberIdOf(node: string): number {
  return Number(fromBigEndian(sha256(bytesFromText(node)).subarray(0, idBytes))) + 1;
}

/** Differs wherever the first members do. */
export function clusterIdOf(founders: Members): bigint {
  const ids = founders.list().map(({ id }) => bigEndian(id, clusterIdBytes));
  return fromBigEndian(sha256(concatBytes(ids)).subarray(0, clusterIdBytes));
}

export class Members {
  readonly #members = new Map<number, etcd.Member>();
  /** Asked for with every Raft message. */
  readonly #nodes = new Map<number, string | undefined>();

  constructor(members: readonly etcd.Member[]) {
    for (const member of members) this.set(member);
  }

  get size(): number {
    return this.#members.size;
  }

  /** In the order of their numbers. */
  list(): readonly etcd.Member[] {
    return [...this.#members.values()].toSorted((one, other) => (one.id < other.id ? -1 : 1));
  }

  /** The node behind a member, as it is known on the wire. */
  nodeOf(id: number): string | undefined {
    return this.#nodes.get(id);
  }

  get(id: number): etcd.Member | undefined {
    return this.#members.get(id);
  }

  set(member: etcd.Member): void {
    this.#members.set(Number(member.id), member);
    this.#nodes.set(Number(member.id), peerFromUrl(member.peerUrls[0] ?? "")?.node);
  }

  remove(id: number): void {
    this.#members.delete(id);
    this.#nodes.delete(id);
  }
}
