/** Calls to other clusters: a stream to each, opened on demand, and more for many watches. */
import { emptyBytes, InFlight } from "@pyralog/chain/base";
import { ClusterError, storedRules } from "#cluster/mvcc";
import { LinkError, type ClusterStream } from "#ports";
import { linkLimits } from "./limits.ts";
import { callWire, replyWire, requestWire, type Call, type Reply } from "./messages.ts";
import { errorFrom, type Parts } from "./parts.ts";

interface Connection {
  readonly cluster: string;
  readonly stream: ClusterStream;
  /** Counted in ticks, so that a pause of this process is not taken for the peer's. */
  silentMs: number;
  /** The calls that may take longer than a client's request, and so outlast a silence. */
  readonly patient: Set<number>;
  /** A callback gets undefined if the stream ends. */
  readonly waiting: InFlight<number, (reply: Reply | undefined) => void>;
}

interface Asked {
  readonly cluster: string;
  readonly call: Partial<Call>;
  readonly timeoutMs: number;
  /** The number of a `Lane`; by default the first. */
  readonly lane?: number | undefined;
}

/** Room on one of a cluster's streams for the polls of a watch. Its calls reach the same member. */
export interface Lane {
  readonly number: number;
  /** May be called again. */
  readonly release: () => void;
}

export class Calls {
  readonly #parts: Parts;
  readonly #connections = new Map<string, Promise<Connection>>();
  readonly #open = new Map<Promise<Connection>, Connection>();
  /** Dials that have outlasted a request, with their shards. */
  readonly #stuck = new Map<Promise<Connection>, string>();
  /** By cluster, and then by lane. */
  readonly #polls = new Map<string, Set<Lane>[]>();
  #number = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /**
   * @throws ClusterError that the peer refused with
   * @throws LinkError `STREAM_CLOSED` if the call may have arrived; any other if it was not sent
   */
  async call({ cluster, call, timeoutMs, lane = 0 }: Asked): Promise<Uint8Array> {
    const endMs = this.#parts.monotonicMs + timeoutMs;
    const isPatient = timeoutMs > linkLimits.forwardMsMax || !this.#isShard(cluster);
    const opening = this.#connect(cluster, lane);
    const connection =
      this.#answering(opening) ??
      (await (isPatient
        ? this.#parts.within(timeoutMs, opening)
        : this.#dialed({ cluster, opening, timeoutMs })));
    if (connection === undefined) throw new LinkError({ code: "CLUSTER_UNREACHABLE" });
    const { stream, waiting, patient } = connection;
    if (waiting.size >= linkLimits.callsMax) throw new ClusterError("REQUESTS_TOO_MANY");
    const number = ++this.#number;
    const frame = frameOf({ ...call, number });
    if (isPatient) patient.add(number);
    const answered = new Promise<Reply | undefined>((resolve, reject) => {
      waiting.set(number, resolve);
      stream.send(frame).catch(reject);
    });
    try {
      const reply = await this.#parts.within(endMs - this.#parts.monotonicMs, answered);
      if (reply === undefined) throw new LinkError({ code: "STREAM_CLOSED" });
      if (reply.code === "") return reply.value;
      // The next stream may reach a member that has a leader.
      if (reply.code === "NO_LEADER" || reply.code === "STOPPED") stream.close();
      throw errorFrom(reply);
    } finally {
      waiting.delete(number);
      patient.delete(number);
    }
  }

  /** Probes a shard that leaves calls unanswered, and fails them if it answers nothing at all. */
  tick(): void {
    for (const connection of this.#open.values()) {
      const { cluster, stream, waiting, patient } = connection;
      if (waiting.size === 0 || !this.#isShard(cluster)) continue;
      connection.silentMs += linkLimits.tickMs;
      if (connection.silentMs === linkLimits.probeMs) this.#parts.spawn(stream.send(probe));
      if (!isSilent(connection)) continue;
      for (const [number, resolve] of waiting.entries())
        if (!patient.has(number)) resolve(undefined);
    }
  }

  /** Whether the shard has stopped answering on a stream, or leaves a dial unanswered. */
  isSilent(cluster: string): boolean {
    if ([...this.#stuck.values()].includes(cluster)) return true;
    return [...this.#open.values()].some((one) => one.cluster === cluster && isSilent(one));
  }

  /** A poll stays in flight for seconds, so watches must not take the room of other calls. */
  takeLane(cluster: string): Lane {
    const lanes = this.#polls.get(cluster) ?? [];
    this.#polls.set(cluster, lanes);
    const free = lanes.findIndex(({ size }) => size < linkLimits.pollsPerStream);
    const number = free < 0 ? lanes.length : free;
    const taken = (lanes[number] ??= new Set());
    const lane: Lane = { number, release: () => void taken.delete(lane) };
    taken.add(lane);
    return lane;
  }

  close(): void {
    for (const opening of this.#connections.values()) {
      this.#parts.spawn(opening.then(({ stream }) => stream.close()));
    }
  }

  #answering(opening: Promise<Connection>): Connection | undefined {
    const connection = this.#open.get(opening);
    return connection === undefined || isSilent(connection) ? undefined : connection;
  }

  /** Gives up when a silence since the start of the request would, but waits a moment at least. */
  async #dialed({
    cluster,
    opening,
    timeoutMs,
  }: Pick<Asked, "cluster" | "timeoutMs"> & { readonly opening: Promise<Connection> }): Promise<
    Connection | undefined
  > {
    if (this.#stuck.has(opening)) return undefined;
    const { forwardMsMax, silentMsMax, probeMs } = linkLimits;
    const waitMs = Math.max(timeoutMs - forwardMsMax + silentMsMax, Math.min(timeoutMs, probeMs));
    const connection = await this.#parts.within(waitMs, opening);
    if (connection !== undefined) return isSilent(connection) ? undefined : connection;
    if (waitMs < silentMsMax - probeMs) return undefined;
    this.#stuck.set(opening, cluster);
    this.#parts.spawn(opening.finally(() => this.#stuck.delete(opening)));
    return undefined;
  }

  #isShard(cluster: string): boolean {
    const { shards } = this.#parts.replicas.routes;
    return shards.isUnified && shards.get(cluster) !== undefined;
  }

  async #listen(opening: Promise<Connection>): Promise<void> {
    const connection = await opening;
    this.#open.set(opening, connection);
    await listen(connection).finally(() => this.#open.delete(opening));
  }

  #connect(cluster: string, lane: number): Promise<Connection> {
    const name = `${lane} ${cluster}`;
    let opening = this.#connections.get(name);
    if (opening === undefined) {
      opening = this.#parts.given.network
        .then((network) => network.open(cluster))
        .then((stream) => ({
          cluster,
          stream,
          waiting: new InFlight(),
          patient: new Set(),
          silentMs: 0,
        }));
      this.#connections.set(name, opening);
      this.#parts.spawn(this.#listen(opening).finally(() => this.#connections.delete(name)));
    }
    return opening;
  }
}

function frameOf(call: Partial<Call>): Uint8Array {
  return requestWire.encode({ ...requestWire.empty(), call: { ...callWire.empty(), ...call } });
}

/** No handler has its topic, so a shard refuses it at once. */
const probe = frameOf({ topic: { topic: "", body: emptyBytes, isEntry: false, revisionFloor: 0 } });

function isSilent({ silentMs }: Connection): boolean {
  return silentMs >= linkLimits.silentMsMax;
}

async function listen(connection: Connection): Promise<void> {
  const { stream, waiting } = connection;
  try {
    for (let frame; (frame = await stream.receive()) !== undefined;) {
      connection.silentMs = 0;
      const reply = replyWire.decode(frame, storedRules);
      waiting.get(reply.number)?.(reply);
    }
  } finally {
    stream.close();
    for (const resolve of waiting.values()) resolve(undefined);
  }
}
