/** Tables across clusters: the root keeps the definitions, and each home indexes its keys. */
import { emptyBytes, latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { checkRevision, ClusterError, featureLevel } from "#cluster/mvcc";
import {
  definitionOf,
  describeHere,
  indexPageWire,
  type IndexPage,
  type IndexRead,
} from "#cluster/tables";
import { LinkError } from "#ports";
import type { Calls } from "./calls.ts";
import { linkLimits } from "./limits.ts";
import { tablesCallWire, type TablesCall } from "./messages.ts";
import { isExpected, type Parts } from "./parts.ts";
import type { Sharding } from "./shards/sharding.ts";

type Named = Pick<etcd.Shard, "id" | "name">;

export interface ShardTables {
  readonly shard: string;
  /** Undefined if the shard does not answer. */
  readonly described: etcd.TablesResponse | undefined;
}

export class SharedTables {
  readonly #parts: Parts;
  readonly #calls: Calls;
  readonly #sharding: Sharding;

  constructor(given: { parts: Parts; calls: Calls; sharding: Sharding }) {
    this.#parts = given.parts;
    this.#calls = given.calls;
    this.#sharding = given.sharding;
  }

  /** The root's definition, of which this shard may have an older copy. @throws ClusterError */
  async rootsOf(name: string): Promise<etcd.Table | undefined> {
    const root = this.#otherRoot;
    if (root === undefined) return this.#parts.member.machine.tables.get(name);
    const [table] = (await this.#describeAt(root, [name])).tables;
    return table && definitionOf(table);
  }

  /** Resolves when the shards that answer have the change. @throws ClusterError */
  async change(change: etcd.TableChange): Promise<void> {
    const root = this.#otherRoot;
    if (root !== undefined) return void (await this.#call(root, { change }));
    const { member } = this.#parts;
    const error = member.machine.features.refusalOf(featureLevel.recovery, "a table");
    if (error !== undefined) throw error;
    const answer = await member.propose({ tables: { ...etcd.tablesCommandWire.empty(), change } });
    if (answer.kind === "refused") throw answer.error;
    if (this.#parts.replicas.routes.shards.isSharded) await this.#sharding.syncAll();
  }

  /** The tables as each other shard describes them. */
  elsewhere(names: readonly string[]): Promise<readonly ShardTables[]> {
    const { map, self } = this.#parts.replicas.routes.shards.state;
    const others = map.shards.filter(({ id }) => id !== self);
    const asked = others.map(async (shard) => {
      const described = await this.#describeAt(shard, names).catch((error: unknown) => {
        if (!isExpected(error)) throw error;
        return undefined;
      });
      return { shard: `the shard ${shard.name}`, described };
    });
    return Promise.all(asked);
  }

  /** One page from the home of the keys, which is another cluster. @throws ClusterError */
  async readIndex(home: Named, read: IndexRead): Promise<IndexPage> {
    return indexPageWire.decode(await this.#call(home, { read }));
  }

  /** Answers another cluster, after a read barrier. @throws ClusterError */
  async serve(peer: string, { read, change, describe }: TablesCall): Promise<Uint8Array> {
    if (read !== undefined) return indexPageWire.encode(this.#serveRead(peer, read));
    const { shards } = this.#parts.replicas.routes;
    if (shards.get(peer) === undefined) throw new ClusterError("SHARD_UNLISTED");
    if (describe.length > 0) {
      return etcd.tablesResponseWire.encode(describeHere(this.#parts.member.machine, describe));
    }
    if (change === undefined || !shards.isRoot) throw new ClusterError("REPLICA_PEER_INVALID");
    await this.change(change);
    return emptyBytes;
  }

  #serveRead(peer: string, read: IndexRead): IndexPage {
    const { machine } = this.#parts.member;
    const { key, rangeEnd } = read;
    const range = {
      ...etcd.rangeRequestWire.empty(),
      key,
      rangeEnd,
      revision: BigInt(read.revision),
    };
    const served = machine.replicas.routes.servedTo(peer, { range });
    if (served.kind === "refused") throw served.error;
    // A page's cursor has the value and the key of any entry, so all must be shared with the peer.
    const prefix = latin1FromBytes(read.prefix);
    const isShared = served.value.every((replica) => prefix.startsWith(replica.range.from));
    if (!isShared) return indexPageWire.empty();
    const { revision, compactRevision } = machine;
    const error = checkRevision({ revision, compactRevision, gaps: [] }, range.revision);
    if (error !== undefined) throw error;
    return machine.tables.indexes.read(read);
  }

  async #describeAt(shard: Named, describe: readonly string[]): Promise<etcd.TablesResponse> {
    return etcd.tablesResponseWire.decode(await this.#call(shard, { describe }));
  }

  async #call({ id: cluster, name }: Named, fields: Partial<TablesCall>): Promise<Uint8Array> {
    const call = { tables: { ...tablesCallWire.empty(), ...fields } };
    const { adminMsMax, describeMsMax, forwardMsMax } = linkLimits;
    const timeoutMs = fields.change ? adminMsMax : fields.describe ? describeMsMax : forwardMsMax;
    try {
      return await this.#calls.call({ cluster, call, timeoutMs });
    } catch (error) {
      if (error instanceof LinkError) throw new ClusterError("REPLICA_UNREACHABLE", name);
      // A release without tables takes the call for a question about the empty prefix.
      if (!(error instanceof ClusterError) || error.code !== "REPLICA_NOT_SHARED") throw error;
      const detail = `tables need level ${featureLevel.recovery} in ${name}`;
      throw fields.read ? error : new ClusterError("FEATURE_LEVEL_LOW", detail);
    }
  }

  get #otherRoot(): Named | undefined {
    const { shards } = this.#parts.replicas.routes;
    return shards.isRoot ? undefined : shards.state.map.shards[0];
  }
}
