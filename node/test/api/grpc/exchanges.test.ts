import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:http2";
import { connect as connectTcp } from "node:net";
import { afterEach, describe, it } from "mocha";
import { grpcLimits, GrpcServer } from "#api/grpc";
import { encodeFrames, flag, frameType } from "../../../src/api/http2/frames.ts";

const { unreadPagesMax, requestBytesInFlightMax, headerBytesAlways } = grpcLimits;
const closing = [];

async function aServer(more) {
  const server = new GrpcServer({
    host: "127.0.0.1",
    port: 0,
    methods: {},
    messageBytesMax: 1024,
    statusOf: () => undefined,
    log: { write: () => undefined },
    http: ({ response }) => Promise.resolve(void response.end("page")),
    ...more,
  });
  await server.listen();
  closing.push(() => server.close());
  return server.address.port;
}

function aSession(port, initialWindowSize = 65_535) {
  const session = connect(`http://127.0.0.1:${port}`, { settings: { initialWindowSize } });
  closing.unshift(() => session.destroy());
  return session;
}

function aFrame([type, flags, streamId], hex) {
  return { type, flags, streamId, payload: Buffer.from(hex, "hex") };
}

const statusOf = async (stream) => (await once(stream, "response"))[0][":status"];

describe("requests that are not gRPC", () => {
  afterEach(async () => {
    for (const close of closing.splice(0)) await close();
  });

  it("have their body discarded while the response waits for window", async () => {
    const stream = aSession(await aServer(), 0).request({ ":method": "POST" });
    await once(stream.end(new Uint8Array(3 * 2 ** 20)), "finish");
    assert.equal(stream.closed, false);
  });

  it("lose the oldest unread response beyond the limit, and others are served", async () => {
    const port = await aServer();
    // Frames by hand: Node's client takes seconds for so many streams.
    const socket = connectTcp(port, "127.0.0.1");
    closing.unshift(() => socket.destroy());
    const noWindow = aFrame([frameType.settings, 0, 0], "000400000000");
    const gets = Array.from({ length: unreadPagesMax + 1 }, (_, at) =>
      aFrame([frameType.headers, flag.endHeaders | flag.endStream, 2 * at + 1], "828684"),
    );
    socket.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    socket.write(encodeFrames([noWindow, ...gets]));
    const cancelled = (id) => encodeFrames([aFrame([frameType.reset, 0, id], "00000008")]);
    let received = Buffer.alloc(0);
    for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
      received = Buffer.concat([received, chunk]);
      if (received.includes(cancelled(1))) break;
    }
    assert.deepEqual(
      [1, 3].map((id) => received.includes(cancelled(id))),
      [true, false],
    );
    assert.equal(await (await fetch(`http://127.0.0.1:${port}`)).text(), "page");
  });

  it("are refused large headers that do not fit the budget of requests", async () => {
    const answered = Promise.withResolvers();
    const http = async ({ request, response }, calls) => {
      const isHeld = request.url === "/hold";
      const release = isHeld ? calls.holdHeaders(requestBytesInFlightMax) : undefined;
      response.end();
      if (isHeld) await answered.promise.then(release);
    };
    const port = await aServer({ http });
    const session = aSession(port);
    const headers = { large: "x".repeat(headerBytesAlways) };
    assert.equal(await statusOf(session.request({ ":path": "/hold" })), 200);
    assert.equal(await statusOf(session.request(headers)), 429);
    assert.equal((await fetch(`http://127.0.0.1:${port}`, { headers })).status, 429);
    assert.equal(await statusOf(session.request()), 200);
    answered.resolve();
    assert.equal(await statusOf(session.request(headers)), 200);
  });

  it("count against a port's own limit of connections", async () => {
    const port = await aServer({ connectionsMax: 1 });
    assert.equal(await statusOf(aSession(port).request()), 200);
    await once(connectTcp(port, "127.0.0.1").resume(), "close");
  });
});
