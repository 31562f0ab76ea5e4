/** Takes a change of a counter or a set to the shard that replicates its key. */
import { assert, latin1FromBytes } from "@pyralog/chain/base";
import { etcd, message, optional, string } from "@pyralog/chain/codec";
import { storedRules } from "#cluster/mvcc";
import { userOf, type Asker } from "../parts.ts";
import { appliedWire, type Applied } from "./messages.ts";
import type { ShardLinks } from "./shard-links.ts";

const updateWire = message("pyralog.shards.CrdtUpdate", {
  increment: optional(1, etcd.incrementRequestWire),
  changeSet: optional(2, etcd.changeSetRequestWire),
  user: string(3),
});
type Update = Partial<ReturnType<typeof updateWire.empty>>;

export class CrdtUpdates {
  readonly #links: ShardLinks;

  constructor(links: ShardLinks) {
    this.#links = links;
    links.handle("crdt", async (body) => {
      const { user: forUser, ...update } = updateWire.decode(body, storedRules);
      return appliedWire.encode(await this.#applyHere(update, { forUser }));
    });
  }

  /** As the user that the header names. It is never sent twice. @throws ClusterError */
  async apply(update: Update, header: etcd.RequestHeader | undefined): Promise<Applied> {
    const links = this.#links;
    const { shards, parts } = links;
    const { key } = update.increment ?? update.changeSet ?? etcd.incrementRequestWire.empty();
    const from = latin1FromBytes(key);
    const owner = shards.isUnified
      ? shards.piecesOf({ from, to: `${from}\0` })[0]?.shard
      : undefined;
    if (owner === undefined || owner === shards.self) return this.#applyHere(update, { header });
    if (parts.member.machine.auth.isEnabled) await parts.member.readBarrier();
    const { auth, leases } = parts.member.machine;
    const put = { ...etcd.putRequestWire.empty(), key, prevKv: true };
    const error = auth.check({ ...etcd.internalRaftRequestWire.empty(), header, put }, leases);
    if (error !== undefined) throw error;
    const body = updateWire.encode({ ...updateWire.empty(), ...update, user: userOf(header) });
    const value = await links.routed((endMs) => links.call(owner, { topic: "crdt", body, endMs }));
    const applied = appliedWire.decode(value);
    parts.clock.observe(applied.revision);
    return applied;
  }

  async #applyHere(update: Update, asker: Asker): Promise<Applied> {
    const outcome = await this.#links.parts.command(update, asker);
    assert(outcome.kind === "replica", "a command is answered as one");
    return outcome;
  }
}
