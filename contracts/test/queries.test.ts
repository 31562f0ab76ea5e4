import assert from "node:assert/strict";
import { genTransactionsTrieRoot } from "@ethereumjs/block";
import { createTxFromRLP } from "@ethereumjs/tx";
import { before, describe, it } from "mocha";
import { bytesFromHex, emptyBytes, equalBytes, hexFromBytes } from "@pyralog/chain/base";
import { keccak256 } from "@pyralog/chain/crypto";
import { createHeight } from "@pyralog/chain/types";
import { bob, carol, chainId, crypto, finishLater } from "@pyralog/testnet/kit";
import { ethereumChainId, type CallRequest } from "../src/index.ts";
import { createRules } from "../src/evm/rules.ts";
import { queryWires } from "../src/wires/index.ts";
import { addressOf, baseFee, ContractChain } from "./contract-chain.ts";

/** Succeeds only where much more gas is left than it uses. */
const greedy = "620186a05a11600e5760006000fd5b00";

describe("contract queries", () => {
  let chain: ContractChain;
  before(async () => {
    chain = await ContractChain.begin();
  });

  async function ask(name: keyof typeof queryWires, request: Uint8Array): Promise<Uint8Array> {
    const path = `/pyralog.evm.v1.Query/${name}`;
    const query = { path, data: request, height: createHeight(0n), prove: false };
    const { code, log, value } = await finishLater(chain.chain.application.query(query));
    if (code !== 0) throw new Error(log);
    return value;
  }
  it("report the same balance, nonce and code as other clients see", async () => {
    const contract = await chain.deploy(greedy);
    const { Account } = queryWires;
    const hers = Account.response.decode(
      await ask("Account", Account.request.encode({ address: carol.bytes })),
    );
    assert.equal(hers.balance, chain.chain.balance(carol).toString());
    assert.equal(hers.nonce, chain.chain.account(carol).sequence);
    const address = bytesFromHex(contract.slice(2));
    const its = Account.response.decode(await ask("Account", Account.request.encode({ address })));
    assert.deepEqual(its, { balance: "0", nonce: 1n, code: bytesFromHex(greedy) });
  });

  it("list the contracts page by page, with the hash and size of their code", async () => {
    const deployed = [await chain.deploy(greedy), await chain.deploy("00")];
    const { Contracts } = queryWires;
    const listed = new Map<string, unknown>();
    let key: Uint8Array = emptyBytes;
    do {
      const pagination = { key, offset: 0n, limit: 2n, countTotal: false, reverse: false };
      const page = Contracts.response.decode(
        await ask("Contracts", Contracts.request.encode({ pagination })),
      );
      for (const { address, ...code } of page.contracts) listed.set(hexFromBytes(address), code);
      key = page.pagination?.nextKey ?? emptyBytes;
    } while (key.length > 0);
    assert.deepEqual(
      deployed.map((address) => listed.get(address.slice(2).toLowerCase())),
      [greedy, "00"]
        .map((code) => bytesFromHex(code))
        .map((code) => ({ codeHash: keccak256(code), codeSize: code.length })),
    );
  });

  it("call without changing anything, from a contract's address as well", async () => {
    const contract = await chain.deploy("600760005560005460005260206000f3");
    const to = bytesFromHex(contract.slice(2));
    for (const from of [carol.bytes, to]) {
      const { Call, Storage } = queryWires;
      const answer = Call.response.decode(await ask("Call", call({ from, to })));
      assert.equal(answer.error, "");
      assert.equal(answer.returned.at(-1), 7);
      const slot = new Uint8Array(32);
      const stored = await ask("Storage", Storage.request.encode({ address: to, slot }));
      assert.deepEqual(Storage.response.decode(stored).value, emptyBytes);
    }
  });

  it("return a revert's data and geth's error text", async () => {
    const contract = await chain.deploy("602a60005260206000fd");
    const answer = await ask("Call", call({ to: bytesFromHex(contract.slice(2)) }));
    const { error, returned } = queryWires.Call.response.decode(answer);
    assert.equal(error, "execution reverted");
    assert.equal(returned.at(-1), 42);
    const poor = await ask("Call", call({ to: bob.bytes, value: "1" }));
    assert.match(queryWires.Call.response.decode(poor).error, /^insufficient funds for gas/);
  });

  it("estimate the very least gas with which a transaction succeeds", async () => {
    const contract = await chain.deploy(greedy);
    for (const to of [contract, addressOf(bob)]) {
      const request = call({ from: carol.bytes, to: bytesFromHex(to.slice(2)) });
      const { gas, error } = queryWires.Estimate.response.decode(await ask("Estimate", request));
      assert.equal(error, "");
      const enough = await chain.run({ to, gasLimit: gas });
      assert.equal(enough.told.error, "");
      const less = await chain.sign({ to, gasLimit: gas - 1n });
      const [result] = await chain.block(less);
      assert.notEqual(result?.code, 0);
    }
  });

  it("refuse malformed addresses, slots and amounts", async () => {
    const { Account, Storage } = queryWires;
    const short = new Uint8Array(19);
    await assert.rejects(ask("Account", Account.request.encode({ address: short })), /20 bytes/);
    const storage = Storage.request.encode({ address: bob.bytes, slot: short });
    await assert.rejects(ask("Storage", storage), /32 bytes/);
    await assert.rejects(ask("Call", call({ to: bob.bytes, value: "-1" })), /whole number/);
    await assert.rejects(headerOf(10n ** 6n), /no Ethereum header/);
  });

  const headerOf = async (height: bigint): Promise<Uint8Array> => {
    const { Header } = queryWires;
    return Header.response.decode(await ask("Header", Header.request.encode({ height }))).rlp;
  };

  it("give true headers: a chain of hashes, with the roots of what ran", async () => {
    const contract = await chain.deploy("6001600060006000a1");
    const nonce = Number(chain.chain.account(carol).sequence);
    const txs = await Promise.all(
      Array.from({ length: 18 }, (_, more) => chain.sign({ to: contract, nonce: nonce + more })),
    );
    await chain.block(...txs);
    const { height } = chain.chain;
    const latest = await headerOf(height);
    const rules = createRules({ chainId: ethereumChainId(chainId), crypto });
    const root = await genTransactionsTrieRoot(
      txs.map((tx) => createTxFromRLP(tx, { common: rules })),
    );
    assert.ok(hexFromBytes(latest).includes(hexFromBytes(root)));
    await chain.block();
    assert.deepEqual(await headerOf(height), latest, "an answer about a height never changes");
    const event = chain.response?.events.find(({ type }) => type === "ethereum_block");
    const told = event?.attributes.map(({ value }) => value).slice(0, 2);
    assert.deepEqual(told, [`0x${hexFromBytes(keccak256(latest))}`, height.toString()]);
    const next = await headerOf(height + 1n);
    assert.ok(equalBytes(next.slice(4, 36), keccak256(latest)), "it names its parent");
    assert.ok((await headerOf(0n)).length > 500);
  });

  it("report the EIP-155 chain id and a block's capacity", async () => {
    const { Params } = queryWires;
    const params = Params.response.decode(await ask("Params", emptyBytes));
    assert.deepEqual(params, {
      chainId: ethereumChainId(chainId),
      blockGas: 10_000_000n,
      params: { keylessDeployments: true },
    });
    assert.equal(ethereumChainId("acme_7777-1"), 7777n);
    assert.notEqual(ethereumChainId("acme-1"), ethereumChainId("acme-2"));
    assert.ok(baseFee > 0n);
  });
});

function call(fields: Partial<CallRequest>): Uint8Array {
  return queryWires.Call.request.encode({ ...queryWires.Call.request.empty(), ...fields });
}
