/** Sends a client's request to the home of its keys, and makes the home's answer a local one. */
import { concatBytes, latin1FromBytes, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { dominates } from "#cluster/crdt";
import { ClusterError, DeferredAnswer, storedRules, type Outcome } from "#cluster/mvcc";
import {
  checkForwardable,
  describeShard,
  forwardedResultWire,
  type ForwardedResult,
  type Route,
} from "#cluster/replicas";
import { LinkError } from "#ports";
import type { Calls } from "./calls.ts";
import { linkLimits } from "./limits.ts";
import { LocalRevisions, viewsOf } from "./local-revisions.ts";
import type { Call } from "./messages.ts";
import { errorFrom, hasCode, transient, userOf, type Parts } from "./parts.ts";

export interface Forwarding {
  readonly request: Partial<etcd.InternalRaftRequest>;
  readonly route: Route & { readonly kind: "forward" };
  readonly endMs: number;
}

interface Session {
  readonly id: number;
  next: number;
  /** Sequences that may still be retried, lowest first. */
  readonly open: Set<number>;
}

export class Forwarder {
  readonly #parts: Parts;
  readonly #calls: Calls;
  readonly #sessions = new Map<string, Session>();

  constructor(parts: Parts, calls: Calls) {
    this.#parts = parts;
    this.#calls = calls;
  }

  /** @throws ClusterError; after `REPLICA_IN_DOUBT` or `REPLICA_LAGGING` it may be applied */
  async write(forwarding: Forwarding): Promise<Outcome> {
    const { request, route } = forwarding;
    const { put, deleteRange, txn } = request;
    const { shards } = this.#parts.replicas.routes;
    const error = shards.sharesLeases(route.home.id) ? undefined : checkForwardable(request);
    if (error !== undefined) throw this.#explained(error, route);
    // The client may have read its revisions from another member.
    if (txn !== undefined && !route.isRemote) await this.#parts.member.readBarrier();
    const views = route.isRemote ? [] : viewsOf(this.#parts.member.machine, txn);
    const session = this.#sessionOf(route.home.id);
    const sequence = session.next++;
    session.open.add(sequence);
    const [floor = sequence] = session.open;
    const { clock, replicas } = this.#parts;
    const isShard = replicas.routes.shards.get(route.home.id) !== undefined;
    const user = isShard ? userOf(request.header) : "";
    const write = { session: session.id, sequence, floor, put, deleteRange, txn, views, user };
    const revisionFloor = isShard ? clock.floor : 0;
    const result = await this.#ask(forwarding, { write, revisionFloor }).finally(() => {
      session.open.delete(sequence);
    });
    if (isShard) clock.observe(result.revision);
    if (route.isRemote) return outcomeOf(request, result);
    await this.#readable(result, forwarding.endMs);
    return outcomeOf(request, this.#localized(request, result));
  }

  /** @throws ClusterError */
  read(forwarding: Forwarding): Promise<ForwardedResult> {
    const { range, txn } = forwarding.request;
    return this.#ask(forwarding, { range, txn });
  }

  /** Between shards, a refusal says where the request would be served. */
  #explained(error: ClusterError, { home }: Forwarding["route"]): ClusterError {
    const { shards } = this.#parts.replicas.routes;
    const [own, owner] = [shards.get(shards.state.self), shards.get(home.id)];
    if (own === undefined || owner === undefined) return error;
    const remedy = `connect to ${describeShard(owner)}, or upgrade all shards`;
    if (error.code !== "REPLICA_LEASE") return new ClusterError(error.code, remedy);
    const detail = `${own.name} has the lease and ${owner.name} the keys; ${remedy}`;
    return new ClusterError("SHARDS_SPANNED", detail);
  }

  #sessionOf(home: string): Session {
    const session = this.#sessions.get(home) ?? {
      id: this.#parts.random(),
      next: 1,
      open: new Set(),
    };
    this.#sessions.set(home, session);
    return session;
  }

  /** A write that may have arrived is retried only at the same home, which deduplicates it. */
  async #ask({ route, endMs }: Forwarding, call: Partial<Call>): Promise<ForwardedResult> {
    const { id: cluster, name } = route.home;
    let mayHaveArrived = false;
    for (;;) {
      let value: Uint8Array;
      try {
        const timeoutMs = endMs - this.#parts.monotonicMs;
        value = await this.#calls.call({ cluster, call, timeoutMs });
      } catch (error) {
        const isTransient = hasCode(error, ["STREAM_CLOSED", ...transient]);
        if (!isTransient && !(error instanceof LinkError)) {
          throw mayHaveArrived ? new ClusterError("REPLICA_IN_DOUBT", name) : error;
        }
        mayHaveArrived ||= isTransient && call.write !== undefined;
        if (!mayHaveArrived) throw new ClusterError("REPLICA_UNREACHABLE", name);
        const isOver = this.#parts.monotonicMs >= endMs || this.#calls.isSilent(cluster);
        if (isOver) throw new ClusterError("REPLICA_IN_DOUBT", name);
        await this.#parts.sleep(linkLimits.retryMs);
        continue;
      }
      const result = forwardedResultWire.decode(value);
      if (result.code !== "") throw errorFrom(result);
      return result;
    }
  }

  async #readable({ positions }: ForwardedResult, endMs: number): Promise<void> {
    for (const { prefix, seen } of positions) {
      for (;;) {
        const replica = this.#parts.replicas.routes.get(prefix);
        if (replica === undefined || !replica.isTracked || dominates(replica.seen, seen)) break;
        if (this.#parts.monotonicMs >= endMs) throw new ClusterError("REPLICA_LAGGING");
        await this.#parts.changed(latin1FromBytes(prefix));
      }
    }
  }

  #localized({ put, txn }: Forwarding["request"], result: ForwardedResult): ForwardedResult {
    const { machine } = this.#parts.member;
    const local = new LocalRevisions(machine);
    const { putResponseWire, deleteRangeResponseWire, txnResponseWire } = etcd;
    let { response } = result;
    if (put !== undefined) {
      response = putResponseWire.encode(local.put(putResponseWire.decode(response)));
    } else if (txn === undefined) {
      const deleted = local.deleteRange(deleteRangeResponseWire.decode(response));
      response = deleteRangeResponseWire.encode(deleted);
    } else
      response = txnResponseWire.encode(local.txn(txnResponseWire.decode(response, storedRules)));
    return { ...result, response, revision: machine.revision };
  }
}

function outcomeOf({ put, txn }: Forwarding["request"], result: ForwardedResult): Outcome {
  const { response, revision } = result;
  if (put !== undefined) {
    return { kind: "put", response: etcd.putResponseWire.decode(response), revision };
  }
  function* encode(header: etcd.ResponseHeader | undefined): Work<Uint8Array> {
    yield;
    return withHeader(response, header);
  }
  const answer =
    txn === undefined
      ? new DeferredAnswer({ kind: "deleteRange", wire: etcd.deleteRangeResponseWire, encode })
      : new DeferredAnswer({ kind: "txn", wire: etcd.txnResponseWire, encode });
  return Object.assign(answer, { revision });
}

/** The header is the first field of every response. */
export function withHeader(
  response: Uint8Array,
  header: etcd.ResponseHeader | undefined,
): Uint8Array {
  return concatBytes([etcd.putResponseWire.encode({ header, prevKv: undefined }), response]);
}
