/**
 * Asks an etcd that runs elsewhere: the member that answered last, and the others when it fails,
 * round after round until the time of a call is over. What one did not answer is asked again, so
 * that it must do no harm twice.
 */
import { ok, refused, type Result } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { GrpcClient, GrpcError, signedIn, statusCode, type GrpcMethod } from "@pyralog/grpc";
import type { Clock, Timers } from "#ports";
import { externalEtcdLimits } from "./limits.ts";
import { EtcdError, etcdErrorFrom, isOfRequest, worstOf } from "./etcd-error.ts";
import { rangeMethod, rangeOf, singleKey, watchMethod } from "./requests.ts";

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
  /** Background work has failed for a reason that an operator must fix. */
  readonly refusing?: (error: EtcdError) => void;
}

type Relayed<Request, Response> = Parameters<
  typeof GrpcClient.prototype.stream<Request, Response>
>[1];
type Ask<Response> = (client: GrpcClient) => Promise<Response>;

const { connectMsMax, answerMsMax, callMsMax, retryMs } = externalEtcdLimits;
/** clientv3's `WithRequireLeader`: a member without a leader refuses at once. */
const metadata = { hasleader: "true" };
const reportEveryMs = 60_000;

export class ExternalEtcd {
  readonly #options: ExternalEtcdOptions;
  readonly #world: World;
  /** Whoever failed goes to the end. */
  #endpoints: readonly string[];
  readonly #clients = new Map<string, Promise<GrpcClient>>();
  /** Connections without the node's user, for the calls of the data port's clients. */
  readonly #anonymous = new Map<string, GrpcClient>();
  /** When each kind of failure was last reported. */
  readonly #reported = new Map<string, number>();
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
    if (this.#isClosed) {
      throw new EtcdError({ code: "ETCD_UNREACHABLE", message: "the client of etcd is closed" });
    }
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

  /** For a request that must not be sent twice. @throws GrpcError, EtcdError */
  async once<Request, Response>(
    method: GrpcMethod<Request, Response>,
    request: Request,
  ): Promise<Response> {
    for (let isFirst = true; ; isFirst = false) {
      const { endpoint, opening, client } = await this.#connected();
      try {
        return await client.call(method, request);
      } catch (error) {
        const isStale = error instanceof GrpcError && tokenRefusals.test(error.message);
        if (!isStale || !isFirst) throw error;
        this.#drop(endpoint, opening);
      }
    }
  }

  /**
   * Ends when the signal is aborted, or after a response that names a compaction.
   * @yields the responses of one watch
   * @throws EtcdError
   */
  async *watch(
    watched: Partial<etcd.WatchCreateRequest>,
    signal: AbortSignal,
  ): AsyncGenerator<etcd.WatchResponse> {
    const { endpoint, client } = await this.#connected();
    const place = { endpoint, prefix: this.#options.prefix };
    const createRequest = { ...etcd.watchCreateRequestWire.empty(), ...watched };
    const ended = new AbortController();
    const requests = keptOpen({ ...etcd.watchRequestWire.empty(), createRequest }, ended.signal);
    try {
      for await (const response of client.stream(watchMethod, { requests, signal })) {
        yield response;
        if (response.compactRevision > 0n) return;
        if (!response.canceled) continue;
        const status = statusCode.failedPrecondition;
        throw new GrpcError({ code: "REFUSED", status, message: response.cancelReason });
      }
    } catch (error) {
      if (!(error instanceof GrpcError)) throw error;
      if (!signal.aborted) throw etcdErrorFrom(error, place);
    } finally {
      ended.abort();
    }
  }

  /**
   * Passes a client's call to the member that answers the node, under the client's own token.
   * @yields the responses
   * @throws GrpcError, EtcdError
   */
  async *relay<Request, Response>(
    method: GrpcMethod<Request, Response>,
    call: Relayed<Request, Response>,
  ): AsyncGenerator<Response> {
    const { endpoint: url } = await this.#connected();
    const { tls } = this.#options;
    const known = this.#anonymous.get(url);
    const client = known?.isClosed === false ? known : new GrpcClient({ url, tls, connectMsMax });
    this.#anonymous.set(url, client);
    // Without a token etcd would take the caller for the user in the node's certificate.
    const isKnown = call.metadata?.["authorization"] !== undefined;
    const token = tls.cert === undefined || isKnown ? {} : { token: "none" };
    yield* client.stream(method, { ...call, metadata: { ...token, ...call.metadata } });
  }

  /** Tells the operator, at most once a minute, of a failure that will not pass by itself. */
  report(error: EtcdError): void {
    const nowMs = this.#world.clock.monotonicMs();
    const lastMs = this.#reported.get(error.code) ?? Number.NEGATIVE_INFINITY;
    if (error.code === "ETCD_UNREACHABLE" || nowMs - lastMs < reportEveryMs) return;
    this.#reported.set(error.code, nowMs);
    this.#world.refusing?.(error);
  }

  async #connected(): Promise<{
    readonly endpoint: string;
    readonly opening: Promise<GrpcClient>;
    readonly client: GrpcClient;
  }> {
    for (let isFirst = true; ; isFirst = false) {
      const [endpoint = ""] = this.#endpoints;
      const opening = this.#clients.get(endpoint);
      const client = await opening?.catch(() => undefined);
      if (opening && client?.isClosed === false) return { endpoint, opening, client };
      if (!isFirst || this.#isClosed) {
        throw new EtcdError({ code: "ETCD_UNREACHABLE", message: `${endpoint}: no connection` });
      }
      await this.call(rangeMethod, rangeOf(singleKey(this.#options.prefix)));
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const client of this.#anonymous.values()) client.close();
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
      this.#anonymous.get(endpoint)?.close();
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
        if (!isConnectionSound(error)) this.#drop(endpoint, client);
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

/** @yields the request, and ends the stream only once the signal is aborted */
async function* keptOpen<Request>(request: Request, signal: AbortSignal): AsyncGenerator<Request> {
  yield request;
  if (signal.aborted) return;
  await new Promise((resolve) => {
    signal.addEventListener("abort", resolve, { once: true });
  });
}

const notAsked = "authentication is not enabled";
/** The token has expired, users have changed, or authentication was enabled meanwhile. */
const tokenRefusals = /invalid auth token|auth store is old|user name is empty/;

/** Every other member would say the same. */
function isOfWholeCluster({ code }: EtcdError): boolean {
  return code === "ETCD_PERMISSION" || code === "ETCD_CREDENTIALS" || code === "ETCD_REFUSED";
}

/** A connection also carries watches, which a refused request must not end. */
function isConnectionSound(error: GrpcError): boolean {
  return isOfRequest(error) && !tokenRefusals.test(error.message) && !/user ID/.test(error.message);
}

function isTimeout({ cause }: GrpcError): boolean {
  return cause instanceof Error && cause.name === "TimeoutError";
}
