/** The history of a cluster, with or without shards. A log is on the shard of its prefix. */
import { latin1FromBytes, compareBytes, defined } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { answerHistory } from "#cluster/drivers";
import { historyCallWire, keyOfCall, type HistoryCall } from "#cluster/history";
import { linkLimits } from "../limits.ts";
import { attempt, locked } from "../parts.ts";
import type { ShardLinks } from "./shard-links.ts";

export class ShardHistory {
  /** Set by whatever anchors the logs: on shards, in the root's members. */
  anchoring: readonly etcd.HistoryAnchoring[] = [];
  readonly #links: ShardLinks;

  constructor(links: ShardLinks) {
    this.#links = links;
    links.handle("history", async (body) => {
      const { clock } = links.parts;
      const call = historyCallWire.decode(body);
      // The deletion of an erased record must follow what its client has seen.
      if (call.erase !== undefined) await clock.advance(clock.floor);
      const response = await this.#answer(call);
      const header = { ...etcd.responseHeaderWire.empty(), revision: BigInt(clock.floor) };
      return etcd.historyResponseWire.encode({ ...response, header });
    });
  }

  /** Linearizable, from any member. The caller has checked permissions. @throws ClusterError */
  call(call: HistoryCall): Promise<etcd.HistoryResponse> {
    const links = this.#links;
    const { parts } = links;
    if (!links.shards.isUnified) return this.#answer(call);
    const key = keyOfCall(call);
    if (key === undefined) return this.#list();
    const from = latin1FromBytes(key);
    const ask = (endMs: number): Promise<etcd.HistoryResponse> => {
      const [piece] = links.shards.piecesOf({ from, to: `${from}\0` });
      return this.#ask(defined(piece, "each key has a shard").shard, { call, endMs });
    };
    return parts.retried(locked, () => links.routed(ask));
  }

  async #answer(call: HistoryCall): Promise<etcd.HistoryResponse> {
    const response = await answerHistory(this.#links.parts.member, call);
    return keyOfCall(call) === undefined ? { ...response, anchoring: this.anchoring } : response;
  }

  /** At the moment of its handover, a moving log may be only among the hidden ones. */
  async #list(): Promise<etcd.HistoryResponse> {
    const { shards } = this.#links.shards.state.map;
    const endMs = this.#links.parts.monotonicMs + linkLimits.describeMsMax;
    const answers = await Promise.all(
      shards.map((shard) => attempt(this.#ask(shard, { call: {}, endMs }))),
    );
    const found = answers.flatMap((answer) => answer?.logs ?? []);
    const logs = [...new Map(found.map((log) => [latin1FromBytes(log.id), log])).values()];
    return {
      ...etcd.historyResponseWire.empty(),
      logs: logs.toSorted((one, other) => compareBytes(one.prefix, other.prefix)),
      hidden: answers.flatMap((answer) => answer?.hidden ?? []),
      anchoring: answers.flatMap((answer) => answer?.anchoring ?? []),
      unreachable: shards.filter((_, at) => answers[at] === undefined).map(({ name }) => name),
    };
  }

  async #ask(
    shard: etcd.Shard,
    { call, endMs }: { readonly call: HistoryCall; readonly endMs: number },
  ): Promise<etcd.HistoryResponse> {
    const body = historyCallWire.encode({ ...historyCallWire.empty(), ...call });
    const isRepeatable = call.erase === undefined;
    const value = await this.#links.call(shard, { topic: "history", body, endMs, isRepeatable });
    const response = etcd.historyResponseWire.decode(value);
    this.#links.parts.clock.observe(Number(response.header?.revision ?? 0n));
    return response;
  }
}
