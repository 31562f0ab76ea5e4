/** Streams between clusters in memory, for tests and the simulator. */
import { assert } from "@pyralog/chain/base";
import {
  clusterFrameBytesMax,
  LinkError,
  type ClusterId,
  type ClusterName,
  type ClusterNetwork,
  type ClusterStream,
  type Timers,
} from "@pyralog/node/ports";

interface Member {
  readonly self: ClusterName;
  handler?: (stream: ClusterStream) => void;
}

interface Link {
  readonly members: readonly [Member, Member];
  readonly pipes: readonly [Pipe, Pipe];
}

/** What a sender may have queued before it waits. */
const windowBytes = 1024 * 1024;

export class MemoryClusterNetwork {
  readonly #timers: Timers;
  readonly #delayMs: () => number;
  readonly #members = new Set<Member>();
  readonly #known = new Map<ClusterId, ClusterName>();
  readonly #links = new Set<Link>();
  #isCut: (one: ClusterId, other: ClusterId) => boolean = () => false;
  #isStalled: (cluster: ClusterId) => boolean = () => false;
  readonly #stalled: (() => void)[] = [];
  #opened = 0;

  constructor(options: { readonly timers: Timers; readonly delayMs?: () => number }) {
    this.#timers = options.timers;
    this.#delayMs = options.delayMs ?? (() => 0);
  }

  /** Adds one member of a cluster. `leave` simulates its crash. */
  join(self: ClusterName): ClusterNetwork & { leave(): void } {
    const member: Member = { self };
    this.#members.add(member);
    this.#known.set(self.id, self);
    return {
      self,
      open: async (cluster) => {
        if ([self.id, cluster].some(this.#isStalled)) {
          await new Promise<void>((resolve) => this.#stalled.push(resolve));
        }
        return this.#open(member, cluster);
      },
      accept: (handler) => void (member.handler = handler),
      resolve: async (text) => this.#resolve(text),
      leave: () => {
        this.#members.delete(member);
        this.#break(({ members }) => members.includes(member));
      },
    };
  }

  /** Breaks the streams between such clusters, with the frames in flight, and refuses new ones. */
  cut(isCut: (one: ClusterId, other: ClusterId) => boolean): void {
    this.#isCut = (one, other) => isCut(one, other) || isCut(other, one);
    this.#break(({ members: [one, other] }) => this.#isCut(one.self.id, other.self.id));
  }

  /** Holds back such clusters' frames and new streams without an error, as lost packets do. */
  stall(isStalled: (cluster: ClusterId) => boolean): void {
    this.#isStalled = isStalled;
  }

  heal(): void {
    this.#isCut = () => false;
    this.#isStalled = () => false;
    for (const run of this.#stalled.splice(0)) run();
  }

  #break(isHit: (link: Link) => boolean): void {
    for (const link of [...this.#links].filter(isHit)) {
      this.#links.delete(link);
      for (const pipe of link.pipes) pipe.abort();
    }
  }

  #resolve(text: string): ClusterName {
    const found = [...this.#known.values()].filter(({ id, name }) => [id, name].includes(text));
    const [first] = found;
    if (first !== undefined && found.length === 1) return first;
    const code = first === undefined ? "CLUSTER_UNKNOWN" : "CLUSTER_AMBIGUOUS";
    throw new LinkError({ code, facts: { cluster: text } });
  }

  #open(from: Member, cluster: ClusterId): ClusterStream {
    const members = [...this.#members].filter(
      (one) => one.self.id === cluster && one.handler !== undefined,
    );
    const to = members[this.#opened++ % members.length];
    if (to === undefined || !this.#members.has(from) || this.#isCut(from.self.id, cluster)) {
      throw new LinkError({ code: "CLUSTER_UNREACHABLE", facts: { cluster } });
    }
    const later = (run: () => void): void => {
      if ([from.self.id, cluster].some(this.#isStalled)) this.#stalled.push(run);
      else this.#timers.after(this.#delayMs(), run);
    };
    const [there, back] = [new Pipe(later), new Pipe(later)];
    const link: Link = { members: [from, to], pipes: [there, back] };
    this.#links.add(link);
    const end = (peer: Member, [out, into]: readonly [Pipe, Pipe]): ClusterStream => ({
      cluster: peer.self.id,
      send: (frame) => out.send(frame),
      receive: () => into.receive(),
      close: () => {
        this.#links.delete(link);
        out.end();
        into.abort();
      },
    });
    to.handler?.(end(from, [back, there]));
    return end(to, [there, back]);
  }
}

/** One direction of a stream. */
class Pipe {
  readonly #later: (run: () => void) => void;
  #frames: Uint8Array[] = [];
  #arrived = 0;
  #bytes = 0;
  #isEnded = false;
  readonly #waiting: (() => void)[] = [];

  constructor(later: (run: () => void) => void) {
    this.#later = later;
  }

  async send(frame: Uint8Array): Promise<void> {
    assert(frame.length > 0 && frame.length <= clusterFrameBytesMax, "a frame is within limits");
    if (this.#isEnded) throw new LinkError({ code: "STREAM_CLOSED" });
    this.#frames.push(frame);
    this.#bytes += frame.length;
    this.#later(() => {
      this.#arrived++;
      this.#wake();
    });
    await this.#until(() => this.#isEnded || this.#bytes <= windowBytes);
  }

  async receive(): Promise<Uint8Array | undefined> {
    await this.#until(() => (this.#frames.length > 0 ? this.#arrived > 0 : this.#isEnded));
    const frame = this.#frames.shift();
    this.#arrived--;
    this.#bytes -= frame?.length ?? 0;
    this.#wake();
    return frame;
  }

  end(): void {
    this.#isEnded = true;
    this.#wake();
  }

  abort(): void {
    this.#frames = [];
    this.end();
  }

  async #until(isMet: () => boolean): Promise<void> {
    while (!isMet()) await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }

  #wake(): void {
    for (const wake of this.#waiting.splice(0)) wake();
  }
}
