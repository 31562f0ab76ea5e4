/** One node's JSON-RPC, by POST. */
import { ClientError } from "./client-error.ts";
import { isRecord, member } from "./json.ts";
import { queryNode } from "./query-node.ts";
import { sendStamped } from "./send-stamped.ts";

export interface Rpc {
  readonly url: string;
  /** @throws ClientError `NODE_UNREACHABLE`, `RPC_REFUSED` or `STAMP_TOO_HARD` */
  call(method: string, params?: Readonly<Record<string, unknown>>): Promise<unknown>;
}

export interface RpcOptions {
  readonly timeoutMs?: number;
  /** The hardest request stamp to solve; 22 bits unless given. */
  readonly stampBitsMax?: number;
  /** Replaces the network in tests. */
  readonly fetch?: typeof fetch;
}

const timeoutDefaultMs = 10_000;
const methodUnknown = -32_601;
/** Methods that change nothing, so that asking twice is safe. */
const reading =
  /^(?:abci_|block|commit$|genesis|header|health$|status$|tx$|tx_search$|validators$)/;
const closedCodes: ReadonlySet<unknown> = new Set(["UND_ERR_SOCKET", "ECONNRESET", "EPIPE"]);

export function createRpc(url: string, options: RpcOptions = {}): Rpc {
  const { timeoutMs = timeoutDefaultMs, fetch: ask = fetch } = options;
  const rpc: Rpc = {
    url,
    async call(method, params = {}) {
      const request = {
        body: JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }),
        timeoutMs,
        ask,
        bitsMax: options.stampBitsMax,
      };
      const answer = await post(url, request).catch((failure: unknown) => {
        if (reading.test(method) && wasClosed(failure)) return post(url, request);
        throw failure;
      });
      const error = member(answer, "error");
      if (!isRecord(error)) return member(answer, "result");
      const isOurs =
        /^(?:finality|rollup|storage)_/.test(method) && error["code"] === methodUnknown;
      const queried = isOurs ? await queryNode(rpc, { method, params }) : undefined;
      if (queried === undefined) throw refusal(method, error);
      return queried;
    },
  };
  return rpc;
}

async function post(
  url: string,
  request: {
    readonly body: string;
    readonly timeoutMs: number;
    readonly ask: typeof fetch;
    readonly bitsMax: number | undefined;
  },
): Promise<unknown> {
  // A browser's fetch refuses to be called as a method.
  const { body, bitsMax, ask } = request;
  const send = (stamp: Readonly<Record<string, string>>): Promise<Response> =>
    ask(url, {
      method: "POST",
      headers: { "content-type": "application/json", ...stamp },
      body,
      signal: AbortSignal.timeout(request.timeoutMs),
    });
  try {
    const response = await sendStamped(send, { target: "", body, bitsMax });
    const answer: unknown = await response.json();
    if (isRecord(answer) && answer["jsonrpc"] === "2.0") return answer;
  } catch (cause) {
    throw cause instanceof ClientError ? cause : unreachable(url, cause);
  }
  throw unreachable(url);
}

/** A server may close an idle connection just as a request is sent on it. */
function wasClosed(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return ("code" in error && closedCodes.has(error.code)) || wasClosed(error.cause);
}

function unreachable(url: string, cause?: unknown): ClientError {
  return new ClientError({
    code: "NODE_UNREACHABLE",
    message: `no node answers at ${url}; ${remedyFor(cause)}`,
    facts: { url },
    cause,
  });
}

function remedyFor(cause: unknown): string {
  // A page cannot tell a refusal by CORS from a node that is down.
  if ("document" in globalThis) {
    return "check that it runs, and that its rpc.cors_allowed_origins allows this page";
  }
  const remedy =
    "start a local network with `npx pyralog-testnet start`, or name another node with --node URL";
  const isBlocked =
    cause instanceof Error && cause.cause instanceof Error && cause.cause.message === "bad port";
  return isBlocked
    ? `Node.js blocks that port: change rpc.laddr if a node listens there, or else ${remedy}`
    : remedy;
}

/** The readable text of CometBFT's errors is in `data`. */
function refusal(method: string, error: Readonly<Record<string, unknown>>): ClientError {
  const { code, message, data } = error;
  const text = typeof data === "string" && data !== "" ? data : String(message);
  return new ClientError({
    code: "RPC_REFUSED",
    message: text,
    facts: { method, rpcCode: typeof code === "number" ? code : 0 },
  });
}
