/**
 * Asks an etcd that runs elsewhere: the member that answered last, and the others when it fails,
 * round after round until the time of a call is over. What one did not answer is asked again, so
 * that it must do no harm twice.
 */
import { ok, refused, type Result } from "@pyralog/chain/base";
import { GrpcClient, GrpcError, signedIn, type GrpcMethod } from "@pyralog/grpc";
import type { Clock, Timers } from "#ports";
import { externalEtcdLimits } from "./limits.ts";
import { etcdErrorFrom, worstOf, type EtcdError } from "./etcd-error.ts";

export interface ExternalEtcdOptions {
  /** `http://HOST:PORT` or `https://HOST:PORT`. */
  readonly endpoints: readonly string[];
  /** What the keys begin with that this node may need. */
  readonly prefix: string;
  /** PEM, each. */
  readonly tls: {
    readonly ca: string | undefined;
    readonly cert: string | undefined;
    readonly key: string | undefined;
  };
  readonly user: { readonly name: string; readonly password: string } | undefined;
}

interface World {
  readonly clock: Clock;
  readonly timers: Timers;
  /** No member could answer, and a call waits for one. Called once until one answers again. */
  readonly waiting: (error: EtcdError) => void;
}

type Ask<Response> = (client: GrpcClient) => Promise<Response>;

const { connectMsMax, answerMsMax, callMsMax, retryMs } = externalEtcdLimits;
/** clientv3's `WithRequireLeader`: a member without a leader refuses at once. */
const metadata = { hasleader: "true" };

export class ExternalEtcd {
  readonly #options: ExternalEtcdOptions;
  readonly #world: World;
  /** Whoever failed goes to the end. */
  #endpoints: readonly string[];
  readonly #clients = new Map<string, Promise<GrpcClient>>();
  #isWaiting = false;
  #isClosed = false;

  constructor(options: ExternalEtcdOptions, world: World) {
    this.#options = options;
    this.#world = world;
    this.#endpoints = options.endpoints;
  }

  /** @throws EtcdError */
  async call<Request, Response>(
    method: GrpcMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    const { clock, timers, waiting } = this.#world;
    const endMs = clock.monotonicMs() + callMsMax;
    for (;;) {
      const round = await this.#askEach((client) => client.call(method, request));
      if (round.kind === "ok") return round.value;
      const mayPass = round.error.some(({ code }) => code === "ETCD_UNREACHABLE");
      const isFinal = !mayPass || round.error.some(isOfWholeCluster);
      const error = worstOf(round.error);
      if (isFinal || this.#isClosed || clock.monotonicMs() >= endMs) throw error;
      if (!this.#isWaiting) waiting(error);
      this.#isWaiting = true;
      await new Promise<void>((resolve) => {
        timers.after(retryMs, resolve);
      });
      if (this.#isClosed) throw error;
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const [endpoint, client] of this.#clients) this.#drop(endpoint, client);
  }

  async #askEach<Response>(ask: Ask<Response>): Promise<Result<Response, readonly EtcdError[]>> {
    const { prefix, endpoints } = this.#options;
    const errors = new Map<string, EtcdError>();
    for (const endpoint of this.#endpoints) {
      const answer = await this.#askOne(endpoint, ask);
      if (answer.kind === "ok") {
        this.#isWaiting = false;
        return answer;
      }
      const error = etcdErrorFrom(answer.error, { endpoint, prefix });
      if (isOfWholeCluster(error)) return refused([error]);
      errors.set(endpoint, error);
      this.#endpoints = [...this.#endpoints.filter((other) => other !== endpoint), endpoint];
      if (this.#isClosed) break;
    }
    return refused(endpoints.flatMap((endpoint) => errors.get(endpoint) ?? []));
  }

  /** A connection or a token that has ended since the last call is replaced at once. */
  async #askOne<Response>(
    endpoint: string,
    ask: Ask<Response>,
  ): Promise<Result<Response, GrpcError>> {
    for (let isFirst = true; ; isFirst = false) {
      const known = this.#clients.get(endpoint);
      const client = known ?? this.#open(endpoint);
      this.#clients.set(endpoint, client);
      try {
        return ok(await ask(await client));
      } catch (error) {
        if (!(error instanceof GrpcError)) throw error;
        this.#drop(endpoint, client);
        const hasEnded = known !== undefined && error.code === "STOPPED" && !isTimeout(error);
        const isStale = hasEnded || tokenRefusals.test(error.message);
        if (!isFirst || !isStale || this.#isClosed) return refused(error);
      }
    }
  }

  async #open(url: string): Promise<GrpcClient> {
    const { tls, user } = this.#options;
    const server = { url, tls, metadata, connectMsMax, answerMsMax };
    if (user === undefined) return new GrpcClient(server);
    try {
      return new GrpcClient(await signedIn(server, user));
    } catch (error) {
      // As etcd's own clients: where nobody is asked for a name, they go on without one.
      if (error instanceof GrpcError && error.message.includes(notAsked)) {
        return new GrpcClient(server);
      }
      throw error;
    }
  }

  #drop(endpoint: string, client: Promise<GrpcClient>): void {
    if (this.#clients.get(endpoint) === client) this.#clients.delete(endpoint);
    void client.then(
      (opened) => opened.close(),
      () => undefined,
    );
  }
}

const notAsked = "authentication is not enabled";
/** The token has expired, users have changed, or authentication was enabled meanwhile. */
const tokenRefusals = /invalid auth token|auth store is old|user name is empty/;

/** Every other member would say the same. */
function isOfWholeCluster({ code }: EtcdError): boolean {
  return code === "ETCD_PERMISSION" || code === "ETCD_CREDENTIALS" || code === "ETCD_REFUSED";
}

function isTimeout({ cause }: GrpcError): boolean {
  return cause instanceof Error && cause.name === "TimeoutError";
}
