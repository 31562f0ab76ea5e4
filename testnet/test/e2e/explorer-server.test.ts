/** Who may do what on the explorer's port. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer, request, type IncomingMessage } from "node:http";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { after, afterEach, before, describe, it } from "mocha";
import {
  createExplorerServer,
  explorerLimits,
  type ExplorerParts,
} from "@pyralog/node/api/explorer";
import { systemTimers } from "@pyralog/node/io";
import { aHome, removeHome } from "./a-local-network.ts";

type Headers = Readonly<Record<string, string>>;
interface Answer {
  readonly status: number | undefined;
  readonly headers: IncomingMessage["headers"];
  readonly body: string;
}

const site = aHome();
const upstream = createServer((asked, response) => {
  const { url, headers } = asked;
  if (url === "/v3/watch") return void response.write("{}\n");
  void text(asked).then((body) =>
    response.end(JSON.stringify({ url, body, authorization: headers.authorization })),
  );
});
const stops: (() => Promise<void>)[] = [];
let port = 0;

async function serve(settings: Partial<ExplorerParts["settings"]> = {}): Promise<void> {
  const address = upstream.address();
  const url = `http://127.0.0.1:${typeof address === "object" ? address?.port : address}`;
  const listen = { host: "127.0.0.1", port: 0 };
  const server = createExplorerServer({
    settings: { listen, hostNames: [], data: "local", details: "local", ...settings },
    name: "n0",
    findSite: async () => site,
    chain: { rpc: { url }, wallets: {} },
    data: () => ({ url }),
    map: async () => ({ clusters: [] }),
    view: () => assert.fail("the view was asked for"),
    faucet: async () => {},
    timers: systemTimers,
    log: { write() {} },
  });
  port = await server.start();
  stops.push(() => server.stop());
}

/** With a body, it posts as the explorer's own page does. */
async function ask(
  path: string,
  given: { body?: unknown; headers?: Headers } = {},
): Promise<Answer> {
  const host = given.headers?.["host"] ?? `127.0.0.1:${port}`;
  const own = { host, origin: `http://${host}`, "content-type": "application/json" };
  const [method, headers] = [
    given.body === undefined ? "GET" : "POST",
    { ...own, ...given.headers },
  ];
  const outgoing = request({ host: "127.0.0.1", port, path, method, headers, agent: false });
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    outgoing.on("response", resolve).on("error", reject).end(JSON.stringify(given.body));
  });
  return { status: answer.statusCode, headers: answer.headers, body: await text(answer) };
}

async function range(headers: Headers = {}): Promise<number | undefined> {
  return (await ask("/api/data/kv/range", { body: {}, headers })).status;
}

describe("the explorer's server", () => {
  before(async () => {
    mkdirSync(join(site, "assets"));
    writeFileSync(join(site, "index.html"), "<title>page</title>");
    writeFileSync(join(site, "other.js"), "secret");
    await once(upstream.listen(0, "127.0.0.1"), "listening");
  });
  afterEach(() => Promise.all(stops.splice(0).map((stop) => stop())));
  after(() => {
    upstream.close().closeAllConnections();
    removeHome(site);
  });

  it("serves only the page's files, under a CSP whose one unsafe source is WebAssembly", async () => {
    await serve();
    const { body, headers } = await ask("/");
    assert.equal(body, "<title>page</title>");
    assert.match(
      String(headers["content-security-policy"]),
      /^default-src 'none'; script-src 'self' 'wasm-unsafe-eval';/,
    );
    assert.doesNotMatch(String(headers["content-security-policy"]), /(?<!'wasm-)unsafe/);
    assert.equal(headers["access-control-allow-origin"], undefined);
    assert.equal((await ask("/assets/../other.js")).status, 404);
  });

  it("forwards data requests with the visitor's token, and none of its own", async () => {
    await serve();
    const body = { key: "YQ==" };
    const headers = { authorization: "token.1" };
    const expected = { url: "/v3/kv/range", body: JSON.stringify(body) };
    const signedIn = await ask("/api/data/kv/range", { body, headers });
    assert.deepEqual(JSON.parse(signedIn.body), { ...expected, ...headers });
    assert.deepEqual(JSON.parse((await ask("/api/data/kv/range", { body })).body), expected);
    assert.equal((await ask("/api/data/auth/user/add", { body })).status, 404);
  });

  it("keeps other origins from the data and the faucet", async () => {
    await serve({ data: "on" });
    for (const origin of ["http://other.example", "http://127.0.0.1:1", "null", ""]) {
      assert.equal(await range({ origin }), 403, origin);
      const paid = await ask("/api/faucet", {
        body: { address: "a".repeat(42) },
        headers: { origin },
      });
      assert.equal(paid.status, 403);
    }
    assert.equal(await range({ "sec-fetch-site": "same-site" }), 403);
    assert.equal(await range({ "content-type": "text/plain" }), 415);
    assert.equal(await range({ host: `rebound.example:${port}` }), 403);
  });

  it("has no data, details or faucet on a non-loopback address or behind a proxy", async () => {
    for (const [host, headers] of [
      ["0.0.0.0", {}],
      ["127.0.0.1", { "x-forwarded-for": "192.0.2.1" }],
    ] as const) {
      await serve({ listen: { host, port: 0 } });
      assert.equal(await range(headers), 403);
      assert.equal((await ask("/api/node", { headers })).status, 403);
      const { node } = JSON.parse((await ask("/explorer.json", { headers })).body);
      assert.equal(node.hasFaucet, false);
      assert.match(node.release, /^\d+\.\d+\.\d+\+\w+/);
      assert.match(node.dataRefusal, /set data = "on"/);
    }
  });

  it("has data there once it is enabled, for the listed host names", async () => {
    await serve({ listen: { host: "0.0.0.0", port: 0 }, data: "on", hostNames: ["db.example"] });
    assert.equal(await range(), 200);
    assert.equal(await range({ host: "db.example" }), 200);
    assert.equal(await range({ host: "rebound.example" }), 403);
  });

  it("keeps no place for pipelined requests whose client has left", async () => {
    await serve();
    const watch =
      "POST /api/data/watch HTTP/1.1\r\nHost: localhost\r\nOrigin: http://localhost\r\n" +
      "Content-Type: application/json\r\nContent-Length: 2\r\n\r\n{}";
    const rpc = watch
      .replace("/api/data/watch", "/rpc")
      .replace("2\r\n\r\n{}", '19\r\n\r\n{"method":"status"}');
    const socket = connect(port, "127.0.0.1");
    socket.write(watch + rpc.repeat(explorerLimits.forwardsMax));
    await once(socket, "data");
    await once(socket.destroy(), "close");
    assert.equal((await ask("/rpc", { body: { id: 1, method: "status" } })).status, 200);
  });

  it("forwards only the RPC methods that the page uses, within a size limit", async () => {
    await serve();
    assert.equal((await ask("/rpc", { body: { id: 1, method: "status" } })).status, 200);
    assert.equal((await ask("/rpc", { body: { id: 1, method: "net_info" } })).status, 403);
    assert.equal((await ask("/rpc", { body: [{ id: 1, method: "status" }] })).status, 403);
    const body = "x".repeat(explorerLimits.rpcBytesMax);
    assert.equal((await ask("/rpc", { body })).status, 413);
  });
});
