/** One node's part in transactions across shards. */
import { emptyBytes, type Work } from "@pyralog/chain/base";
import { etcd, type Message } from "@pyralog/chain/codec";
import { ClusterError, DeferredAnswer, storedRules, type Outcome } from "#cluster/mvcc";
import { commitLimits, partKind, reservationEnded } from "#cluster/shards";
import { hasCode, userOf } from "../../parts.ts";
import type { ShardLinks } from "../shard-links.ts";
import { call } from "./ask.ts";
import { ChainDriver, type Leases } from "./chain-driver.ts";
import { commitTxn } from "./commit-txn.ts";
import { Coordinator } from "./coordinator.ts";
import { commitCallWire, progressWire } from "./messages.ts";
import { Participant } from "./participant.ts";
import { Recovery } from "./recovery.ts";

type Request = Partial<etcd.InternalRaftRequest>;

export class Transactions {
  readonly coordinator: Coordinator;
  readonly recovery: Recovery;
  readonly #chain: ChainDriver;
  readonly #links: ShardLinks;

  constructor(links: ShardLinks, leases: () => Leases) {
    this.#links = links;
    this.coordinator = new Coordinator(links);
    this.recovery = new Recovery(links);
    this.#chain = new ChainDriver(links, { coordinator: this.coordinator, leases });
    const participant = new Participant(links);
    links.handle("commit", (body) => {
      const asked = commitCallWire.decode(body, storedRules);
      if (asked.progressOf !== "") return this.recovery.progressOf(asked.progressOf);
      if (asked.endedOf.length > 0) return this.#chain.ended(asked.endedOf);
      return asked.drain ? this.recovery.drain().then(() => emptyBytes) : participant.serve(asked);
    });
  }

  tick(): void {
    this.recovery.tick();
    this.#chain.tick();
  }

  /** A transaction or a deletion, whose permissions the caller has checked. @throws ClusterError */
  async write({ txn, deleteRange, header }: Request): Promise<Outcome> {
    const success = [{ ...etcd.requestOpWire.empty(), requestDeleteRange: deleteRange }];
    const whole = txn ?? { compare: [], success, failure: [] };
    const given = { links: this.#links, coordinator: this.coordinator };
    const { response, revision } = await commitTxn(given, {
      txn: whole,
      partOf: (body) => ({ kind: partKind.txn, body, user: userOf(header) }),
    });
    const deleted = response.responses[0]?.responseDeleteRange;
    const answer =
      txn === undefined && deleted !== undefined
        ? new DeferredAnswer({
            kind: "deleteRange",
            ...encoderOf(etcd.deleteRangeResponseWire, deleted),
          })
        : new DeferredAnswer({ kind: "txn", ...encoderOf(etcd.txnResponseWire, response) });
    return Object.assign(answer, { revision });
  }

  /** Waits while a prepared part locks keys of this shard's request, for a second at most. */
  async unlocked(request: Request): Promise<void> {
    const { parts } = this.#links;
    const endMs = parts.monotonicMs + commitLimits.inquiryMs;
    while (parts.member.machine.shards.commits.checkFree(request) !== undefined) {
      if (parts.monotonicMs >= endMs || parts.isClosed) return;
      await parts.changed(reservationEnded);
    }
  }

  /** @throws ClusterError while another shard may need a decision that only this one has */
  async checkRemovable(shard: etcd.Shard): Promise<void> {
    const links = this.#links;
    if (!links.shards.isUnified) return;
    try {
      await call(links, { shard: shard.id, drain: true });
    } catch (error) {
      if (!hasCode(error, ["REPLICA_UNREACHABLE"])) throw error;
      for (const { id, name } of links.shards.state.map.shards) {
        const asked = { shard: id, progressOf: shard.id };
        if (id === shard.id || !progressWire.decode(await call(links, asked)).isWaiting) continue;
        const remedy = `start it, or, if it is lost for good, add --force`;
        throw new ClusterError(
          "SHARD_BUSY",
          `${name} awaits a decision of ${shard.name}; ${remedy}`,
        );
      }
    }
  }
}

function encoderOf<Response>(
  wire: Message<Response>,
  response: Response,
): {
  readonly wire: Message<Response>;
  readonly encode: DeferredAnswer<string, Response>["encode"];
} {
  function* encode(header: etcd.ResponseHeader | undefined): Work<Uint8Array> {
    yield;
    return wire.encode({ ...response, header });
  }
  return { wire, encode };
}
