/** A connection to the endpoint that has a leader and is first to pass two health checks. */
import type { SecureContextOptions } from "node:tls";
import { outcomeUnknownText } from "@pyralog/grpc";
import { ClientError } from "#client";
import { dataMethods } from "./data-methods.ts";
import { DataNode, hasStatus, type Method } from "./grpc.ts";

export interface NearestOptions {
  /** `HOST:PORT`, with `https://` before it for TLS. */
  readonly endpoints: readonly string[];
  readonly tls?: SecureContextOptions | undefined;
  readonly user?: { readonly name: string; readonly password: string } | undefined;
  /** How long a call may take before its endpoint counts as failed. */
  readonly timeoutMs: number;
  /** After this time the next call looks for a nearer endpoint in the background. */
  readonly reconsiderMs: number;
}

interface Chosen {
  readonly node: DataNode;
  calls: number;
  isRetired: boolean;
}

export class NearestNode {
  readonly #options: NearestOptions;
  readonly #probing = new Set<DataNode>();
  #chosen: Chosen | undefined;
  #choosing: Promise<Chosen> | undefined;
  #chosenMs = 0;
  #isClosed = false;

  constructor(options: NearestOptions) {
    this.#options = options;
  }

  get address(): string | undefined {
    return this.#chosen?.node.address;
  }

  /** @throws ClientError `NODE_UNREACHABLE` if no endpoint is healthy, or a refused login */
  async connect(): Promise<void> {
    await this.#choose([]);
  }

  /**
   * Tries each endpoint at most once. A request that may have arrived is sent again only if it is
   * `repeatable`.
   * @throws ClientError `ANSWER_LOST` for one that is not, and as `DataNode.call`
   */
  call<Request, Response>(
    method: Method<Request, Response>,
    { request, repeatable }: { readonly request: Request; readonly repeatable: boolean },
  ): Promise<Response> {
    const limited = { answerMsMax: this.#options.timeoutMs, ...method };
    return this.use((node) => node.call(limited, request), { repeatable });
  }

  /** The same for any work with one endpoint. */
  async use<Value>(
    work: (node: DataNode) => Promise<Value>,
    { repeatable }: { readonly repeatable: boolean },
  ): Promise<Value> {
    const failed: string[] = [];
    for (;;) {
      const chosen = await this.#current(failed);
      chosen.calls++;
      try {
        return await work(chosen.node);
      } catch (error) {
        if (!isOutage(error)) throw error;
        this.#retire(chosen);
        failed.push(chosen.node.address);
        if (!repeatable) throw answerLost(error);
        if (this.#options.endpoints.every((address) => failed.includes(address))) throw error;
      } finally {
        if (--chosen.calls === 0 && chosen.isRetired) chosen.node.close();
      }
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const node of this.#probing) node.close();
    this.#chosen?.node.close();
  }

  async #current(failed: readonly string[]): Promise<Chosen> {
    if (this.#chosen?.node.isClosed === true) this.#retire(this.#chosen);
    const chosen = this.#chosen;
    if (chosen === undefined) return this.#choose(failed);
    const isOld = performance.now() - this.#chosenMs > this.#options.reconsiderMs;
    // The current endpoint stays in use if no other is found.
    if (isOld) this.#choose([]).catch(() => undefined);
    return chosen;
  }

  #choose(failed: readonly string[]): Promise<Chosen> {
    this.#chosenMs = performance.now();
    this.#choosing ??= this.#race(failed).finally(() => (this.#choosing = undefined));
    return this.#choosing;
  }

  async #race(failed: readonly string[]): Promise<Chosen> {
    const { endpoints, tls, timeoutMs, user } = this.#options;
    if (this.#isClosed) throw unreachable("the client is closed");
    const left = endpoints.filter((address) => !failed.includes(address));
    const nodes = left.map((address) => new DataNode(address, tls));
    for (const node of nodes) this.#probing.add(node);
    const giveUp = setTimeout(() => nodes.forEach((node) => node.close()), timeoutMs);
    const winner = await Promise.any(nodes.map((node) => healthy(node, user))).catch(
      (error: unknown) => ({ reason: firstReason(error, left) }),
    );
    clearTimeout(giveUp);
    for (const node of nodes) if (node !== winner) node.close();
    this.#probing.clear();
    if ("reason" in winner) throw winner.reason;
    if (this.#chosen !== undefined) this.#retire(this.#chosen);
    const chosen = { node: winner, calls: 0, isRetired: false };
    this.#chosen = chosen;
    return chosen;
  }

  #retire(chosen: Chosen): void {
    chosen.isRetired = true;
    if (this.#chosen === chosen) this.#chosen = undefined;
    if (chosen.calls === 0) chosen.node.close();
  }
}

async function healthy(node: DataNode, user: NearestOptions["user"]): Promise<DataNode> {
  if (user !== undefined) await node.signIn(user);
  for (let round = 0; round < 2; round++) {
    const { leader, isLearner } = await node.call(dataMethods.status, {});
    if (leader === 0n || isLearner) throw unreachable(`${node.address} has no leader or no vote`);
  }
  return node;
}

function isOutage(error: unknown): error is ClientError {
  const isLost = error instanceof ClientError && error.code === "NODE_UNREACHABLE";
  return isLost || hasStatus(error, "unavailable");
}

/** Prefers a refusal, such as a wrong password, to the error of an unreachable endpoint. */
function firstReason(error: unknown, endpoints: readonly string[]): unknown {
  const reasons: readonly unknown[] = error instanceof AggregateError ? error.errors : [error];
  const refusal = reasons.find((reason) => !isOutage(reason));
  return refusal ?? unreachable(`no healthy cluster answers at ${endpoints.join(", ")}`, error);
}

function unreachable(message: string, cause?: unknown): ClientError {
  return new ClientError({ code: "NODE_UNREACHABLE", message, cause });
}

function answerLost(cause: ClientError): ClientError {
  const message = cause.message.includes(outcomeUnknownText)
    ? cause.message
    : `${cause.message}. The request may or may not have taken effect`;
  return new ClientError({ code: "ANSWER_LOST", message, cause });
}
