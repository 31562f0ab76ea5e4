/** Routes the explorer's requests. No response allows another origin to read it. */
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { NetworkMap, NodeView, Site } from "@pyralog/explorer/api";
import { stampStatus } from "@pyralog/chain/stamps";
import {
  closed,
  listening,
  Pipelines,
  stampOf,
  type RpcServer,
  type StampGuard,
  type StampRefusal,
} from "#api/http";
import { isLoopback, releaseName, type ExplorerConfig } from "#config";
import type { Log, Timers } from "#ports";
import { isInAudience, isKnownHost, isLocal, isSameOrigin, type AccessRules } from "./access.ts";
import { Forwarder, type Upstream } from "./forward.ts";
import { limits } from "./limits.ts";
import { Refusal, sendJson } from "./reply.ts";
import { sendProvingFile, SiteFiles } from "./site-files.ts";

export interface ExplorerParts {
  readonly settings: AccessRules & Pick<ExplorerConfig, "data" | "details">;
  readonly name: string;
  /** Returns the folder of the built page. */
  readonly findSite: () => Promise<string>;
  readonly chain:
    | { readonly rpc: Upstream; readonly wallets: NonNullable<Site["wallets"]> }
    | undefined;
  /** The path of a file with which the page proves private payments, by its name. */
  readonly findProvingFile?: ((name: string) => Promise<string | undefined>) | undefined;
  /** The cluster's JSON gateway, or why there is none. */
  readonly data: () => Upstream | string;
  readonly map: (hasDetails: boolean) => Promise<NetworkMap>;
  readonly view: () => Promise<NodeView>;
  /** Pays an address. Rejects with a message for the visitor. */
  readonly faucet: ((address: string) => Promise<void>) | undefined;
  readonly faucetGuard?: StampGuard | undefined;
  readonly timers: Timers;
  readonly log: Log;
}

const securityHeaders = new Map([
  [
    "Content-Security-Policy",
    "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; " +
      "img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; " +
      "frame-ancestors 'none'",
  ],
  ["Cross-Origin-Resource-Policy", "same-origin"],
  ["Referrer-Policy", "same-origin"],
  ["X-Content-Type-Options", "nosniff"],
]);

/** The RPC methods that the page may call; none exposes peers, the mempool or consensus. */
const rpcMethods: ReadonlySet<unknown> = new Set([
  "abci_query",
  "block",
  "block_by_hash",
  "block_results",
  "block_search",
  "blockchain",
  "broadcast_tx_sync",
  "commit",
  "rollup_account",
  "rollup_operation",
  "rollup_status",
  "rollup_submit",
  "status",
  "tx",
  "tx_search",
  "validators",
]);
const dataRoutes = [
  "kv/(?:range|txn)",
  "watch",
  "sql/query",
  "history/(?:head|changes|inclusion)",
  "shards/(?:map|list|progress)",
  "auth/authenticate",
];
const dataRoute = new RegExp(`^/api/data/(?<route>${dataRoutes.join("|")})$`);

export function createExplorerServer(parts: ExplorerParts): RpcServer {
  const handler = new Handler(parts);
  const { requestTimeoutMs: requestTimeout } = limits;
  const options = { requestTimeout, headersTimeout: requestTimeout, keepAliveTimeout: 60_000 };
  const server = createServer({ ...options, connectionsCheckingInterval: 1000 });
  const serve = (request: IncomingMessage, response: ServerResponse): void => {
    response.setHeaders(securityHeaders);
    handler.answer(request, response).catch((error: unknown) => {
      if (error instanceof Refusal && !response.headersSent) {
        response.statusCode = error.status;
        if (!request.complete) response.setHeader("Connection", "close");
        return sendJson(response, { message: error.message });
      }
      parts.log.write("debug", "A request was not answered.", { err: error });
      response.destroy();
    });
  };
  // On Node.js 22, a queued pipelined response is not told that the connection closed.
  const pipelines = new Pipelines(parts.timers);
  server.on("request", (request, response) => {
    pipelines.inTurn(response, () => serve(request, response));
  });
  server.maxConnections = limits.connectionsMax;
  server.setTimeout(limits.idleMsMax);
  return { start: () => listening(server, parts.settings.listen), stop: () => closed(server) };
}

class Handler {
  readonly #parts: ExplorerParts;
  readonly #files: SiteFiles;
  /** Separate forwarders, so that watches cannot crowd out chain requests. */
  readonly #toChain = new Forwarder();
  readonly #toData = new Forwarder();
  #bytesHeld = 0;

  constructor(parts: ExplorerParts) {
    this.#parts = parts;
    this.#files = new SiteFiles(parts.findSite);
  }

  async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { settings } = this.#parts;
    if (isLoopback(settings.listen) && !isKnownHost(request.headers, settings)) {
      const remedy = "add it to allowed_hosts under [explorer] in config.toml";
      throw new Refusal(
        403,
        `This node does not answer to this host name. To allow it, ${remedy}.`,
      );
    }
    if (request.method === "POST") return this.#post(request, response);
    if (request.method === "GET" || request.method === "HEAD") return this.#get(request, response);
    throw new Refusal(405, "Use GET or POST.");
  }

  async #get(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { settings, map, view } = this.#parts;
    const path = pathOf(request);
    const hasDetails = isInAudience(request.headers, { ...settings, audience: settings.details });
    if (path === "/explorer.json") return sendJson(response, this.#site(request));
    if (path === "/api/map") return sendJson(response, await map(hasDetails));
    if (path.startsWith("/proving/")) {
      const file = await this.#parts.findProvingFile?.(path.slice("/proving/".length));
      return sendProvingFile(response, file);
    }
    if (path !== "/api/node") return this.#files.send(request, { path, response });
    if (!hasDetails) throw new Refusal(403, "See details under [explorer] in config.toml.");
    sendJson(response, await view());
  }

  #site(request: IncomingMessage): Site {
    const { name, chain, faucet, settings } = this.#parts;
    const hasFaucet = faucet !== undefined && isLocal(request.headers, settings);
    const node = {
      name,
      release: releaseName(),
      hasFaucet,
      dataRefusal: this.#dataRefusal(request),
    };
    return chain === undefined ? { node } : { node, rpc: "rpc", wallets: chain.wallets };
  }

  #dataRefusal({ headers }: IncomingMessage): string | null {
    const { settings } = this.#parts;
    if (isInAudience(headers, { ...settings, audience: settings.data })) return null;
    const remedy =
      settings.data === "on" ? "add this host name to allowed_hosts" : 'set data = "on"';
    const where = "under [explorer] in config.toml";
    return `Data is off at this address. The operator can ${remedy} ${where}.`;
  }

  async #post(request: IncomingMessage, response: ServerResponse): Promise<void> {
    // Another origin cannot send this type without a preflight, which is refused.
    if (!/^application\/json\s*(?:;|$)/i.test(request.headers["content-type"] ?? "")) {
      throw new Refusal(415, "Send application/json.");
    }
    const path = pathOf(request);
    if (path === "/rpc") return this.#rpc(request, response);
    if (!isSameOrigin(request.headers)) {
      throw new Refusal(
        403,
        "Only the explorer's own page may ask this. A proxy must pass on Host.",
      );
    }
    if (path === "/api/faucet") return this.#faucet(request, response);
    const route = dataRoute.exec(path)?.groups?.["route"];
    if (route === undefined) throw new Refusal(404, "There is no such route.");
    const refusal = this.#dataRefusal(request);
    if (refusal !== null) throw new Refusal(403, refusal);
    const upstream = this.#parts.data();
    if (typeof upstream === "string") throw new Refusal(503, upstream);
    const body = await this.#read(request, limits.dataBytesMax);
    const { authorization } = request.headers;
    const isRemote = !isLocal(request.headers, this.#parts.settings);
    const forwarded = { upstream, path: `/v3/${route}`, body, authorization, isRemote };
    return this.#toData.forward(response, forwarded);
  }

  async #rpc(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { chain } = this.#parts;
    if (chain === undefined) throw new Refusal(404, "This node has no chain.");
    const { id, method, params } = objectFrom(await this.#read(request, limits.rpcBytesMax));
    if (!rpcMethods.has(method)) throw new Refusal(403, "Send this call to the chain's RPC port.");
    // Re-serialize, so that the RPC cannot parse a different method from the one checked here.
    const body = Buffer.from(JSON.stringify({ jsonrpc: "2.0", id, method, params }));
    const stamp = stampOf(request);
    return this.#toChain.forward(response, { upstream: chain.rpc, path: "/", body, stamp });
  }

  async #faucet(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { faucet, faucetGuard: guard, settings } = this.#parts;
    if (faucet === undefined || !isLocal(request.headers, settings)) {
      throw new Refusal(403, "Only a local development network has a faucet.");
    }
    const stamp = await guard?.admit(stampOf(request));
    if (stamp?.kind === "refused") return demandStamp(response, stamp.error);
    const body = await this.#read(request, limits.rpcBytesMax);
    const stamped = { target: "api/faucet", body: body.toString() };
    const refusal = stamp && guard?.checkRequest(stamp.value, stamped);
    if (refusal !== undefined) return demandStamp(response, refusal);
    const { address } = objectFrom(body);
    if (typeof address !== "string" || !/^[a-z0-9]{40,90}$/i.test(address)) {
      throw new Refusal(400, "Name the address to pay.");
    }
    await faucet(address).catch((error: unknown) => {
      throw new Refusal(503, error instanceof Error ? error.message : String(error));
    });
    sendJson(response, { address });
  }

  async #read(request: IncomingMessage, bytesMax: number): Promise<Buffer> {
    const pieces: Buffer[] = [];
    let bytes = 0;
    try {
      for await (const piece of request.iterator({ destroyOnReturn: false })) {
        const length = Buffer.byteLength(piece);
        pieces.push(piece);
        bytes += length;
        this.#bytesHeld += length;
        if (bytes > bytesMax) throw new Refusal(413, `Send at most ${bytesMax} bytes.`);
        if (this.#bytesHeld > limits.bodyBytesHeldMax) throw new Refusal(503, "The node is busy.");
      }
      return Buffer.concat(pieces);
    } finally {
      this.#bytesHeld -= bytes;
    }
  }
}

function demandStamp(response: ServerResponse, refusal: StampRefusal): void {
  response.statusCode = stampStatus;
  sendJson(response, refusal);
}

function pathOf({ url = "/" }: IncomingMessage): string {
  return url.split("?", 1)[0] ?? "/";
}

function objectFrom(body: Buffer): Readonly<Record<string, unknown>> {
  try {
    return { ...JSON.parse(body.toString()) };
  } catch {
    throw new Refusal(400, "Send a JSON object.");
  }
}
