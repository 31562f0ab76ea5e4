/** The requests that the bank's clients send, each through any node of any shard. */
import { bytesFromText, type Prng } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { ClusterMember } from "@pyralog/node/cluster/drivers";
import type { Replicator } from "@pyralog/node/federation/replication";
import { drawFrom } from "../draw-from.ts";
import type { SimFederation, Site } from "../replication/sim-federation.ts";
import { Observations, prefix, viewOf, type View } from "./observations.ts";

export interface Node {
  readonly site: Site;
  readonly name: string;
  readonly member: ClusterMember;
  readonly replicator: Replicator;
}

export interface Snapshot {
  readonly view: View;
  readonly revision: number;
}

export const everything: etcd.RangeRequest = {
  ...etcd.rangeRequestWire.empty(),
  key: bytesFromText(prefix),
  rangeEnd: bytesFromText(`${prefix}~`),
};

export class Bank {
  readonly federation: SimFederation;
  readonly seen: Observations = new Observations();
  readonly prng: Prng;
  isOver = false;

  constructor(federation: SimFederation) {
    this.federation = federation;
    this.prng = federation.world.prng.fork();
  }

  sleep(ms: number): Promise<void> {
    return this.federation.site(0).sleep(ms);
  }

  anyNode(site: Site | undefined = drawFrom(this.prng, this.federation.sites)): Node | undefined {
    const name = drawFrom(this.prng, site?.running ?? []);
    if (site === undefined || name === undefined) return undefined;
    return { site, name, member: site.member(name), replicator: site.replicator(name) };
  }

  /** Resolves with undefined after a refusal, or without an answer. */
  async at<Value>(
    work: (node: Node) => Promise<Value>,
    node: Node | undefined = this.anyNode(),
  ): Promise<Value | undefined> {
    return node !== undefined && isRunning(node)
      ? await node.site.attempt(node.name, () => work(node))
      : undefined;
  }

  /** Reads as the API does. */
  read(range: etcd.RangeRequest): Promise<Snapshot | undefined> {
    return this.at(async ({ member, replicator }) => {
      await member.readBarrier({ range });
      const encoded = replicator.isRemote({ range })
        ? await replicator.read({ range }, headerAt)
        : undefined;
      if (encoded === undefined) return readHere(member, range);
      const { kvs, header } = etcd.rangeResponseWire.decode(encoded);
      return { view: viewOf(kvs), revision: Number(header?.revision) };
    });
  }
}

export function isRunning({ site, name, member }: Node): boolean {
  return site.running.includes(name) && site.member(name) === member;
}

function headerAt(revision: number): etcd.ResponseHeader {
  return { ...etcd.responseHeaderWire.empty(), revision: BigInt(revision) };
}

function readHere({ machine }: ClusterMember, range: etcd.RangeRequest): Snapshot {
  const found = machine.range(range);
  if (found.kind === "refused") throw found.error;
  return { view: viewOf(found.value.kvs), revision: machine.revision };
}
