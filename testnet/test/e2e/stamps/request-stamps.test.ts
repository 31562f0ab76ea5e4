import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { solveStamp, stampHeader } from "@pyralog/chain/stamps";
import { createExplorerServer } from "@pyralog/node/api/explorer";
import { createStampGuard } from "@pyralog/node/api/http";
import { callRpc, systemClock, systemTimers } from "@pyralog/node/io";
import { createRpc, runSearch, sendStamped } from "@pyralog/sdk/client";
import { nextMessage, RpcFixture } from "../rpc-fixture.ts";

const stamps = { bits: 6, bitsMax: 10, requestsPerSecond: 20 };
const steady = { ...stamps, bitsMax: 6 };
const world = { clock: systemClock, timers: systemTimers };
const call = { jsonrpc: "2.0", id: 7, method: "health" };
const body = JSON.stringify(call);

async function ask(url, given = {}) {
  const { stamp, body: sent } = given;
  const headers = stamp === undefined ? {} : { [stampHeader]: stamp };
  const init = sent === undefined ? {} : { method: "POST", body: sent };
  const response = await fetch(url, { headers, ...init });
  return { status: response.status, ...(await response.json()) };
}

function solve(refusal, request) {
  return runSearch(solveStamp(refusal.stamp, { target: "", body: "", ...request }));
}

describe("request stamps", () => {
  const rpc = new RpcFixture({ stamps: steady });
  before(() => rpc.start(60_000));
  after(() => rpc.stop());

  it("are demanded by POST, and serve one request once", async () => {
    const refusal = await ask(rpc.url, { body });
    assert.deepEqual([refusal.status, refusal.stamp.reason], [429, "STAMP_MISSING"]);
    assert.match(refusal.error.data, /repeat the request with the header x-pyralog-stamp/);
    const stamp = await solve(refusal, { body });
    assert.deepEqual((await ask(rpc.url, { body, stamp })).result, {});
    const replayed = await ask(rpc.url, { body, stamp });
    assert.equal(replayed.stamp.reason, "STAMP_SPENT");
    const other = { body: `${body} `, stamp: await solve(replayed, { body }) };
    assert.equal((await ask(rpc.url, other)).stamp.reason, "STAMP_INVALID");
  });

  it("are demanded in the URI form, and bound to the query", async () => {
    const target = "block?height=1";
    const stamp = await solve(await ask(`${rpc.url}/${target}`), { target });
    const moved = await ask(`${rpc.url}/block?height=2`, { stamp });
    assert.equal(moved.stamp.reason, "STAMP_INVALID");
    const served = await ask(`${rpc.url}/${target}`, { stamp: await solve(moved, { target }) });
    assert.equal(served.result.block.header.height, "1");
  });

  it("are demanded of each WebSocket message", async () => {
    const socket = await rpc.socket();
    const send = async (text) => {
      socket.send(text);
      return JSON.parse(await nextMessage(socket));
    };
    const refusal = await send(body);
    assert.deepEqual([refusal.id, refusal.stamp.reason], [7, "STAMP_MISSING"]);
    const stamped = `${await solve(refusal, { target: "websocket", body })} ${body}`;
    assert.deepEqual((await send(stamped)).result, {});
    assert.equal((await send(stamped)).stamp.reason, "STAMP_SPENT");
    socket.terminate();
  });

  it("cost a batch as much as its calls", async () => {
    const batch = { body: JSON.stringify(Array.from({ length: 5 }, () => call)) };
    const stamp = await solve(await ask(rpc.url, batch), batch);
    const weak = await ask(rpc.url, { ...batch, stamp });
    assert.deepEqual([weak.stamp.reason, weak.stamp.bits], ["STAMP_WEAK", 9]);
    assert.equal((await ask(rpc.url, { ...batch, stamp: await solve(weak, batch) })).status, 200);
  });

  it("are not demanded of health checks", async () => {
    assert.ok(await rpc.isAlive());
    assert.equal(await (await fetch(`${rpc.url}/livez`)).text(), "ok\n");
    assert.equal(typeof (await ask(`${rpc.url}/readyz`)).ready, "boolean");
  });

  it("are solved by the wallet up to its limit, and by a node's light client", async () => {
    assert.deepEqual(await createRpc(rpc.url).call("health"), {});
    const modest = createRpc(rpc.url, { stampBitsMax: 5 });
    await assert.rejects(modest.call("health"), { code: "STAMP_TOO_HARD" });
    const called = await callRpc(rpc.url, { method: "health", params: {} });
    assert.deepEqual(called, { kind: "ok", value: {} });
  });

  it("let a stamped request through a flood of unstamped ones", async () => {
    const flooded = new RpcFixture({ stamps });
    await flooded.start(60_000);
    const refusals = [];
    const underWay = Promise.withResolvers<void>();
    const flood = Array.from({ length: 16 }, async () => {
      for (let count = 0; count < 25; count++) {
        if (refusals.push(await ask(flooded.url, { body })) === 100) underWay.resolve();
      }
    });
    try {
      await underWay.promise;
      assert.equal((await createRpc(flooded.url).call("block")).block.header.height, "1");
      await Promise.all(flood);
      assert.ok(refusals.every(({ status, stamp }) => status === 429 && stamp.bits <= 8));
    } finally {
      await flooded.stop();
    }
  });

  it("admit more work first, and refuse the least when the queue is full", async () => {
    const guard = createStampGuard({ ...stamps, bits: 1, bitsMax: 1 }, world);
    const texts = [];
    for (let index = 0; index <= 256; index++) {
      const { stamp } = (await guard.admit(undefined)).error;
      texts.push(await solve({ stamp: { ...stamp, bits: index === 256 ? 4 : 1 } }, {}));
    }
    const outcomes = [];
    const admit = async (text) => {
      const { value, error } = await guard.admit(text);
      outcomes.push(value?.bits ?? error.stamp.reason);
    };
    await Promise.all(texts.map(admit));
    assert.deepEqual(outcomes.slice(0, 3), ["STAMP_OUTBID", 4, 1]);
  });

  it("guard the faucet, and pass through the explorer to the RPC", async () => {
    const paid = [];
    const server = createExplorerServer({
      settings: { listen: { host: "127.0.0.1", port: 0 }, hostNames: [] },
      chain: { rpc: { url: rpc.url }, wallets: {} },
      faucet: async (address) => void paid.push(address),
      faucetGuard: createStampGuard(steady, world),
      timers: systemTimers,
      log: { write() {} },
    });
    const origin = `http://127.0.0.1:${await server.start()}`;
    const asked = { target: "api/faucet", body: JSON.stringify({ address: "a".repeat(42) }) };
    let lastStamp = {};
    const send = (stamp) => {
      const headers = { origin, "content-type": "application/json", ...(lastStamp = stamp) };
      return fetch(`${origin}/api/faucet`, { method: "POST", headers, body: asked.body });
    };
    try {
      assert.equal((await send({})).status, 429);
      assert.equal((await sendStamped(send, asked)).status, 200);
      assert.equal((await (await send(lastStamp)).json()).stamp.reason, "STAMP_SPENT");
      assert.equal(paid.length, 1);
      assert.equal((await createRpc(`${origin}/rpc`).call("block")).block.header.height, "1");
    } finally {
      await server.stop();
    }
  });
});
