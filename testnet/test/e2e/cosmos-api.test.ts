/** Cosmos REST and gRPC on loopback ports, over the whole application in memory. */
import assert from "node:assert/strict";
import fc from "fast-check";
import { after, before, describe, it } from "mocha";
import { base64FromBytes, bytesFromText, ok, refused } from "@pyralog/chain/base";
import { bankQueryWires, txBodyWire, txWire } from "@pyralog/chain/codec";
import { JsonNode, txHash } from "@pyralog/chain/types";
import { GrpcClient } from "@pyralog/grpc";
import { answerFromNode, cosmosServers } from "@pyralog/node/api/cosmos";
import { ClientMemory, type RpcServer } from "@pyralog/node/api/http";
import { systemClock, systemTimers } from "@pyralog/node/io";
import { createNetwork } from "@pyralog/node/validator/app";
import type { ChainAccess } from "@pyralog/node/validator/engine";
import { routesOf } from "../../../node/src/api/cosmos/routes.ts";
import { txWires } from "../../../node/src/api/cosmos/wires.ts";
import { MemoryChain } from "../../../node/test/api/comet/memory-chain.ts";
import { alice, bob, Chain, funds } from "../kit/index.ts";

/** The JSON at a path such as `validators.0.status`. */
async function read(response: Promise<Response>, path: string): Promise<unknown> {
  let node = new JsonNode(await (await response).json());
  for (const name of path.split(".")) {
    node = /^\d+$/.test(name) ? (node.list()[Number(name)] ?? assert.fail(path)) : node.get(name);
  }
  return node.value;
}

/** A contract's query waits for the EVM. */
async function awaited(work) {
  for (let step = work.next(); ; step = work.next()) {
    if (step.done === true) return step.value;
    await step.value;
  }
}

describe("Cosmos REST and gRPC", () => {
  const errors: unknown[] = [];
  const senders: unknown[] = [];
  const balancePath = `/cosmos/bank/v1beta1/balances/${bob.address}/by_denom?denom=apyr`;
  let chain: Chain;
  let servers: readonly RpcServer[];
  let ports: readonly number[];

  before(async () => {
    chain = new Chain();
    chain.block();
    chain.block(chain.send({ from: alice, to: bob }));
    const blocks = new MemoryChain();
    blocks.produce();
    const pending = new Set<string>();
    const engine: ChainAccess = {
      ...blocks.backend,
      application: {
        ...blocks.backend.application,
        query: async (asked) =>
          (await answerFromNode(engine, asked)) ?? awaited(chain.application.query(asked)),
      },
      pool: {
        ...blocks.backend.pool,
        submit(tx, client) {
          senders.push(client);
          if (tx.join() === "0") throw new Error("unforeseen");
          const isNew = !pending.has(tx.join());
          pending.add(tx.join());
          const outcome = isNew
            ? ok(chain.check(tx))
            : refused({ code: "TX_IN_CACHE", message: "" });
          return Promise.resolve({ hash: txHash(tx), outcome });
        },
      },
    };
    const log = { write: (...line: readonly unknown[]) => void errors.push(line) };
    const world = { clock: systemClock, timers: systemTimers, held: new ClientMemory(), log };
    const listen = { host: "127.0.0.1", port: 0 };
    const settings = { listen, corsAllowedOrigins: ["*"], bodyBytesMax: 300_000 };
    const cosmos = cosmosServers(engine, world);
    servers = [cosmos.rest(settings), cosmos.grpc(settings)];
    ports = await Promise.all(servers.map((server) => server.start()));
  });

  after(() => Promise.all(servers.map((server) => server.stop())));

  const send = (path: string, init?: RequestInit): Promise<Response> =>
    fetch(`http://127.0.0.1:${ports[0]}${path}`, init);

  const post = (route: string, body: unknown): Promise<Response> =>
    send(`/cosmos/tx/v1beta1/${route}`, { method: "POST", body: JSON.stringify(body) });

  it("has the SDK's route for every Cosmos query", () => {
    const network = createNetwork();
    const queries = network.compose(network.versionsNewest).modules.flatMap((one) => one.queries);
    const unlisted = queries.filter(
      ({ path }) =>
        path.startsWith("/cosmos.") && routesOf(path).some(({ verb }) => verb === "POST"),
    );
    assert.deepEqual(unlisted, []);
  });

  it("writes names, enums, decimals and keys as the SDK does", async () => {
    const validators = "staking/v1beta1/validators?status=BOND_STATUS_BONDED";
    const expected = [
      [validators, "validators.0.status", "BOND_STATUS_BONDED"],
      [validators, "validators.0.delegator_shares", "10000000000000000000.000000000000000000"],
      [validators, "validators.0.consensus_pubkey.@type", "/cosmos.crypto.ed25519.PubKey"],
      [validators, "pagination.next_key", null],
      [`auth/v1beta1/accounts/${alice.address}`, "account.sequence", "1"],
      [`auth/v1beta1/accounts/${bob.address}`, "account.pub_key", null],
      ["mint/v1beta1/inflation", "inflation", "0.000000000000000000"],
      ["gov/v1/params/tallying", "tally_params.threshold", "0.500000000000000000"],
      ["gov/v1/proposals/?proposal_status=PROPOSAL_STATUS_VOTING_PERIOD", "proposals", []],
      ["bank/v1beta1/supply/by_denom?denom=apyr", "amount.denom", "apyr"],
      ["base/tendermint/v1beta1/blocks/latest", "block_id.part_set_header.total", 1],
      ["base/tendermint/v1beta1/validatorsets/1", "pagination.total", "1"],
      ["base/tendermint/v1beta1/node_info", "default_node_info.network", "memory-chain"],
      ["../pyralog/checkpoints/v1/params", "params.interval", "50"],
    ] as const;
    for (const [route, path, value] of expected) {
      assert.deepEqual(await read(send(`/cosmos/${route}`), path), value, route);
    }
  });

  it("pages by next_key, escaped or not", async () => {
    const first = "/cosmos/auth/v1beta1/accounts?pagination.limit=1";
    const total = await read(send(`${first}&pagination.countTotal=true`), "pagination.total");
    const keys = new Set<string>();
    for (let key: unknown = ""; typeof key === "string";) {
      keys.add(key);
      key = await read(send(`${first}&pagination.key=${key}`), "pagination.next_key");
    }
    assert.equal(String(keys.size), total);
  });

  it("answers at the height in x-cosmos-block-height, also to pages", async () => {
    const headers = { "x-cosmos-block-height": "1", origin: "https://ping.example" };
    const past = send(balancePath, { headers });
    assert.equal((await past).headers.get("grpc-metadata-x-cosmos-block-height"), "1");
    assert.equal((await past).headers.get("access-control-allow-origin"), "*");
    assert.equal(await read(past, "balance.amount"), funds.toString());
    assert.notEqual(await read(send(balancePath), "balance.amount"), funds.toString());
    const preflight = await send(balancePath, {
      method: "OPTIONS",
      headers: {
        origin: headers.origin,
        "access-control-request-method": "GET",
        "access-control-request-headers": "x-cosmos-block-height",
      },
    });
    assert.equal(preflight.headers.get("access-control-allow-headers"), "x-cosmos-block-height");
  });

  it("answers gRPC at a height, and with the service's status", async () => {
    const metadata = { "x-cosmos-block-height": "1" };
    const client = new GrpcClient({ url: `http://127.0.0.1:${ports[1]}`, metadata });
    const method = { path: "/cosmos.bank.v1beta1.Query/Balance", ...bankQueryWires.Balance };
    try {
      const { balance } = await client.call(method, { address: bob.address, denom: "apyr" });
      assert.equal(balance?.amount, funds.toString());
      await assert.rejects(client.call(method, { address: "x", denom: "apyr" }), { status: 3 });
    } finally {
      client.close();
    }
  });

  it("names a gRPC caller to the pool by its address, and says nothing of etcd", async () => {
    const client = new GrpcClient({ url: `http://127.0.0.1:${ports[1]}` });
    const method = { path: "/cosmos.tx.v1beta1.Service/BroadcastTx", ...txWires.BroadcastTx };
    try {
      await client.call(method, { txBytes: bytesFromText("by gRPC"), mode: 2 });
      assert.equal(senders.at(-1), "127.0.0.1");
      const failing = client.call(method, { txBytes: new Uint8Array(1), mode: 2 });
      await assert.rejects(failing, { status: 13, message: "internal error" });
      assert.equal(errors.splice(0).length, 1);
    } finally {
      client.close();
    }
  });

  it("refuses to convert a request of very many items, and unpacks no more than that", async () => {
    const items = Array.from({ length: 70_000 });
    const empty = txWire.empty();
    const txOf = (values: Uint8Array[]) => {
      const messages = values.map((value) => ({ typeUrl: "/cosmos.bank.v1beta1.MsgSend", value }));
      return { ...empty, body: { ...txBodyWire.empty(), messages } };
    };
    const decode = (tx: typeof empty) =>
      post("decode", { tx_bytes: base64FromBytes(txWire.encode(tx)) });
    const many = { ...empty, signatures: items.map(() => new Uint8Array()) };
    assert.match(String(await read(decode(many), "message")), /more than 65536 items/);
    const encoded = post("encode", { tx: { signatures: items.map(() => "") } });
    assert.match(String(await read(encoded, "message")), /more than 65536 items/);
    const quoted = post("encode", { tx: { body: { memo: `"${",".repeat(70_000)}` } } });
    assert.equal((await quoted).status, 200);
    const amounts = Uint8Array.from({ length: 80_000 }, (_, at) => (at % 2 === 0 ? 0x1a : 0));
    const messages = await read(decode(txOf([amounts, amounts])), "tx.body.messages");
    const fields = new JsonNode(messages).list().map((one) => one.get("amount").absent);
    assert.deepEqual(fields, [false, true]);
  });

  it("decodes, simulates and broadcasts a transaction", async () => {
    const bytes = base64FromBytes(chain.send({ from: bob, to: alice }));
    const tx = await read(post("decode", { tx_bytes: bytes }), "tx");
    assert.equal(await read(post("encode", { tx }), "tx_bytes"), bytes);
    assert.match(String(await read(post("simulate", { tx }), "gas_info.gas_used")), /^[1-9]\d+$/);
    const broadcast = (given: string): Promise<unknown> =>
      read(post("txs", { tx_bytes: given, mode: "BROADCAST_MODE_SYNC" }), "tx_response.code");
    assert.equal(await broadcast(bytes), 0);
    assert.equal(await broadcast(bytes), 19);
    assert.equal(await broadcast(base64FromBytes(bytesFromText("junk"))), 2);
  });

  it("refuses with grpc-gateway's statuses and bodies", async () => {
    const future = { headers: { "x-cosmos-block-height": "99" } };
    const refusals = [
      [() => send("/cosmos/gov/v1/proposals/7"), 404, 5],
      [() => send("/cosmos/gov/v1/proposals/seven"), 400, 3],
      [() => send("/cosmos/bank/v1beta1/balances/x"), 400, 3],
      [() => send("/cosmos/bank/v1beta1/balances/%ff"), 400, 3],
      [() => send("/cosmos/bank/v1beta1/supply?pagination.limt=1"), 400, 3],
      [() => send("/cosmos/base/tendermint/v1beta1/blocks/99"), 400, 3],
      [() => send(balancePath, future), 400, 3],
      [() => send("/ibc/core/channel/v1/channels"), 501, 12],
      [() => post("txs", { tx_bytes: "AA==", mode: "BROADCAST_MODE_BLOCK" }), 400, 3],
      [() => post("txs", []), 400, 3],
      [() => post("txs", { tx_bytes: "A".repeat(300_000) }), 413, 8],
      [() => post("simulate", { tx_bytes: "AA==" }), 500, 2],
    ] as const;
    for (const [ask, status, code] of refusals) {
      const response = ask();
      assert.deepEqual([(await response).status, await read(response, "code")], [status, code]);
    }
  });

  it("meets no internal error in any query without parameters", async () => {
    const network = createNetwork();
    for (const query of network
      .compose(network.versionsNewest)
      .modules.flatMap((one) => one.queries)) {
      const segments = routesOf(query.path)[0]?.segments ?? [];
      await send(`/${segments.map((one) => (one.startsWith("{") ? "1" : one)).join("/")}`);
    }
    assert.deepEqual(errors, []);
  });

  it("meets no internal error, whatever a query's parameters are", async () => {
    const network = createNetwork();
    const queries = network.compose(network.versionsNewest).modules.flatMap((one) => one.queries);
    const text = fc.oneof(fc.string(), fc.constantFrom("1", "-1", "true", alice.address));
    const property = fc.asyncProperty(fc.constantFrom(...queries), text, async (query, value) => {
      const given = encodeURIComponent(value);
      const segments = routesOf(query.path)[0]?.segments ?? [];
      const path = segments.map((one) => (one.startsWith("{") ? given : one)).join("/");
      const [name = "_"] = Object.keys(query.wires.request.fields);
      const response = await send(`/${path}?${name}=${given}`);
      assert.doesNotMatch(await response.text(), /internal error/);
    });
    await fc.assert(property, { numRuns: 100 });
    assert.deepEqual(errors, []);
  });
});
