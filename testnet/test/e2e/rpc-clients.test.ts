/** What well-behaved clients do that is unusual: they are slowed down at most, never cut off. */
import assert from "node:assert/strict";
import { on, once } from "node:events";
import { Agent, request, type IncomingMessage } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { after, before, describe, it } from "mocha";
import { WebSocket } from "ws";
import { RpcFixture } from "./rpc-fixture.ts";

const hour = 3_600_000;
const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index);
const call = (id: number, { method = "health", params = {} } = {}): string =>
  JSON.stringify({ jsonrpc: "2.0", id, method, params });
const posted = (body: string): string =>
  `POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
const idsIn = (answers: string): number[] =>
  [...answers.matchAll(/"id":(\d+),"result"/g)].map(([, id]) => Number(id));

async function idsFrom(socket: WebSocket, count: number): Promise<number[]> {
  const ids: number[] = [];
  for await (const [message] of on(socket, "message", { close: ["close"] })) {
    ids.push(...idsIn(String(message).slice(0, 50)));
    if (ids.length === count) break;
  }
  return ids;
}

describe("an RPC server with well-behaved clients", () => {
  const fixture = new RpcFixture({ websocketAllowedOrigins: ["https://*.wallet.example"] });
  const { blocks, pool } = fixture.chain.backend;
  let largeBlock = {};

  /** Lets the server do whatever it would do for a client that is not reading. */
  async function settle(): Promise<void> {
    for (let round = 0; round < 60; round++) assert.ok(await fixture.isAlive());
  }

  before(async () => {
    await fixture.start(hour);
    await pool.submit(new TextEncoder().encode(`${"é".repeat(400_000)}=v`));
    fixture.chain.produce();
    largeBlock = { method: "block", params: { height: String(blocks.height()) } };
  });
  after(() => fixture.stop());

  it("answers 5,000 calls sent at once over a WebSocket, in order", async () => {
    const socket = await fixture.socket();
    for (const id of upTo(5000)) socket.send(call(id));
    assert.deepEqual(await idsFrom(socket, 5000), upTo(5000));
    socket.terminate();
  });

  it("waits for a WebSocket client that is slow to read, and keeps its subscription", async () => {
    const socket = await fixture.socket();
    socket.pause();
    socket.send(call(0, { method: "subscribe", params: { query: "tm.event='NewBlockHeader'" } }));
    for (const id of upTo(30)) socket.send(call(id + 1, largeBlock));
    await settle();
    fixture.chain.produce();
    await settle();
    socket.resume();
    const ids = await idsFrom(socket, 32);
    assert.deepEqual(
      ids.filter((id) => id > 0),
      upTo(31).slice(1),
    );
    assert.ok(ids.lastIndexOf(0) < 31, "later calls had not been executed when the event came");
    socket.terminate();
  });

  it("answers pipelined requests in order, also on a half-closed connection", async () => {
    const socket = connect(fixture.port, "127.0.0.1");
    const requests = upTo(1500).map((id) => posted(call(id)));
    socket.end(requests.join(""));
    assert.deepEqual(idsIn(await text(socket)), upTo(1500));
  });

  it("holds one answer for a slow reader of pipelined requests, not all of them", async () => {
    // Together they are more than the node holds for all clients.
    const socket = connect(fixture.port, "127.0.0.1").pause();
    const requests = upTo(130).map((id) => posted(call(id, largeBlock)));
    socket.end(requests.join(""));
    await settle();
    assert.deepEqual(idsIn(await text(socket)), upTo(130));
  });

  it("ignores an upgrade that it does not speak, and keeps the connection", async () => {
    const agent = new Agent({ keepAlive: true });
    const offers = [
      { upgrade: "h2c", "content-length": call(7).length },
      { upgrade: "h2c", "transfer-encoding": "chunked" },
      { upgrade: "websocket" },
    ];
    for (const [index, offer] of offers.entries()) {
      const headers = { connection: "Upgrade", ...offer };
      const asked = request(fixture.url, { method: "POST", headers, agent });
      const answer = await new Promise<IncomingMessage>((resolve) => {
        asked.once("response", resolve).end(call(7));
      });
      assert.deepEqual(idsIn(await text(answer)), [7]);
      assert.equal(asked.reusedSocket, index > 0);
    }
    agent.destroy();
  });

  it("opens a WebSocket for listed origins and for programs, and for no other page", async () => {
    const url = `ws://127.0.0.1:${fixture.port}/websocket`;
    for (const options of [{}, { origin: "https://app.wallet.example" }]) {
      const socket = new WebSocket(url, options);
      await once(socket, "open");
      socket.terminate();
    }
    for (const origin of ["https://other.example", "null"]) {
      await assert.rejects(once(new WebSocket(url, { origin }), "open"), /403/);
    }
  });
});
