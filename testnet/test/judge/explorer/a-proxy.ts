/** A proxy in front of a node's explorer, which may alter the answers of the chain's RPC. */
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";

export interface Proxy {
  readonly origin: string;
  /** Given each JSON-RPC request and its answer. */
  alter: (request: string, answer: string) => string;
  close(): void;
}

export async function startProxy(upstream: string): Promise<Proxy> {
  const pass = async (request: IncomingMessage): Promise<readonly [string, string]> => {
    const body = await text(request);
    const post = { method: "POST", headers: { "content-type": "application/json" }, body };
    const answer = await fetch(`${upstream}${request.url}`, body === "" ? {} : post);
    return [answer.headers.get("content-type") ?? "", proxy.alter(body, await answer.text())];
  };
  const server = createServer((request, response) => {
    pass(request).then(
      ([type, answer]) => response.writeHead(200, { "content-type": type }).end(answer),
      () => response.destroy(),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const address = server.address();
  const proxy: Proxy = {
    origin: `http://127.0.0.1:${typeof address === "object" ? address?.port : address}`,
    alter: (_, answer) => answer,
    close: () => server.close().closeAllConnections(),
  };
  return proxy;
}

/** Changes the bytes of a query's value. */
export function withValue(answer: string, change: (value: Buffer) => Buffer): string {
  return answer.replace(/(?<="value": ?")[^"]+/, (value) =>
    change(Buffer.from(value, "base64")).toString("base64"),
  );
}
