/** Grants a lease whose id a client chose, unless another shard has or is granting that id. */
import { emptyBytes, ok, refused, type Result, type Work } from "@pyralog/chain/base";
import { ClusterError, requestLimits, storedRules } from "#cluster/mvcc";
import { leaseLock, type Locks, type Part } from "../commit/part.ts";
import type { ShardHost } from "../shard-part.ts";
import { placeOf } from "./host.ts";
import { grantPartWire, type GrantBody } from "./messages.ts";

export class GrantPart implements Part {
  readonly #host: ShardHost;
  readonly #body: GrantBody;

  constructor(host: ShardHost, body: Uint8Array) {
    this.#host = host;
    this.#body = grantPartWire.decode(body, storedRules);
  }

  locks(): Locks {
    return { reads: [], writes: [leaseLock(this.#body.id)] };
  }

  *vote(): Work<Result<Uint8Array, ClusterError>> {
    yield;
    const error = this.#host.keyspace.leases.checkGrant(this.#body);
    return error === undefined ? ok(emptyBytes) : refused(error);
  }

  decide(): Result<Uint8Array, ClusterError> {
    const isFull = this.#host.keyspace.leases.size >= requestLimits.leasesMax;
    const error = isFull
      ? new ClusterError("LEASES_TOO_MANY")
      : this.#host.refusalOf({ leaseGrant: this.#body });
    return error === undefined ? ok(emptyBytes) : refused(error);
  }

  *commit(): Work<void> {
    yield;
    const host = this.#host;
    if (this.#body.home !== placeOf(host).self) return;
    host.keyspace.leases.grant(this.#body, host.appliedIndex());
  }
}
