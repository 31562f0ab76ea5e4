import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, type ClientHttp2Session, type IncomingHttpHeaders } from "node:http2";
import { etcd } from "@pyralog/chain/codec";
import { framed } from "@pyralog/grpc";
import { after, before, describe, it } from "mocha";
import { GrpcServer, unary } from "#api/grpc";

const wires = { request: etcd.putRequestWire, response: etcd.putResponseWire };
const largeBytes = 60_000;

describe("the metadata of a gRPC call", () => {
  let server: GrpcServer;
  let session: ClientHttp2Session;

  before(async () => {
    const echo = unary(wires, (_request, caller) => {
      caller.setHeader("x-echo", caller.header("x-asked") ?? "");
      return Promise.resolve(wires.response.empty());
    });
    server = new GrpcServer({
      host: "127.0.0.1",
      port: 0,
      methods: { "/test.Echo/Call": echo },
      messageBytesMax: 1024,
      statusOf: () => undefined,
      log: { write: () => undefined },
    });
    await server.listen();
    session = connect(`http://127.0.0.1:${server.address.port}`);
  });

  after(async () => {
    session.destroy();
    await server.close();
  });

  async function call(metadata: IncomingHttpHeaders): Promise<IncomingHttpHeaders> {
    const headers = { ":method": "POST", ":path": "/test.Echo/Call", ...metadata };
    const stream = session.request({ ...headers, "content-type": "application/grpc" });
    stream.resume().end(framed(new Uint8Array(0)));
    return (await once(stream, "response"))[0];
  }

  it("travels both ways, also in CONTINUATION frames", async () => {
    for (const value of ["7", "x".repeat(largeBytes)]) {
      assert.equal((await call({ "x-asked": value }))["x-echo"], value);
    }
  });
});
