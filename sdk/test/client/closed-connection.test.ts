import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { afterEach, beforeEach, describe, it } from "mocha";
import { createRpc, type Rpc } from "#client";

describe("a node that closes the connection instead of answering", () => {
  let [asked, closings] = [0, 0];
  let rpc: Rpc;
  const server = createServer((request, response) => {
    if (++asked <= closings) request.socket.destroy();
    else response.end(JSON.stringify({ jsonrpc: "2.0", id: 1, result: "answered" }));
  });

  beforeEach(async () => {
    [asked, closings] = [0, 1];
    await once(server.listen(0, "127.0.0.1"), "listening");
    const address = server.address();
    assert.ok(typeof address === "object" && address !== null);
    rpc = createRpc(`http://127.0.0.1:${address.port}`, { timeoutMs: 120_000 });
  });

  afterEach(() => once(server.close(), "close"));

  it("is asked a query again", async () => {
    assert.equal(await rpc.call("abci_query"), "answered");
  });

  it("is asked twice at most", async () => {
    closings = 3;
    await assert.rejects(rpc.call("status"), { code: "NODE_UNREACHABLE" });
    assert.equal(asked, 2);
  });

  it("is not sent a transaction again", async () => {
    await assert.rejects(rpc.call("broadcast_tx_sync"), { code: "NODE_UNREACHABLE" });
    assert.equal(asked, 1);
  });
});
