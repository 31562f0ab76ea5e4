/** Calls to other clusters: a stream to each, opened on demand, and more for many watches. */
import { ClusterError, storedRules } from "#cluster/mvcc";
import { LinkError, type ClusterStream } from "#ports";
import { linkLimits } from "./limits.ts";
import { callWire, replyWire, requestWire, type Call, type Reply } from "./messages.ts";
import { errorFrom, type Parts } from "./parts.ts";

interface Connection {
  readonly stream: ClusterStream;
  /** A callback gets undefined if the stream ends. */
  readonly waiting: Map<number, (reply: Reply | undefined) => void>;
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
    const connection = await this.#parts.within(timeoutMs, this.#connect(cluster, lane));
    if (connection === undefined) throw new LinkError({ code: "CLUSTER_UNREACHABLE" });
    const { stream, waiting } = connection;
    if (waiting.size >= linkLimits.callsMax) throw new ClusterError("REQUESTS_TOO_MANY");
    const number = ++this.#number;
    const frame = requestWire.encode({
      ...requestWire.empty(),
      call: { ...callWire.empty(), ...call, number },
    });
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
    }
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

  #connect(cluster: string, lane: number): Promise<Connection> {
    const name = `${lane} ${cluster}`;
    let opening = this.#connections.get(name);
    if (opening === undefined) {
      opening = this.#parts.given.network
        .then((network) => network.open(cluster))
        .then((stream) => ({ stream, waiting: new Map() }));
      this.#connections.set(name, opening);
      this.#parts.spawn(opening.then(listen).finally(() => this.#connections.delete(name)));
    }
    return opening;
  }
}

async function listen({ stream, waiting }: Connection): Promise<void> {
  try {
    for (let frame; (frame = await stream.receive()) !== undefined;) {
      const reply = replyWire.decode(frame, storedRules);
      waiting.get(reply.number)?.(reply);
    }
  } finally {
    stream.close();
    for (const resolve of waiting.values()) resolve(undefined);
  }
}
