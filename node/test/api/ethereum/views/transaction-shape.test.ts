import assert from "node:assert/strict";
import {
  concat,
  encodeRlp,
  getBytes,
  keccak256,
  SigningKey,
  toBeArray,
  type RlpStructuredDataish as Item,
} from "ethers";
import { describe, it } from "mocha";
import { ethereumChainId } from "@pyralog/contracts";
import { carol, chainId } from "@pyralog/testnet/kit";
import { baseFee, upgradedAt } from "../../../../../contracts/test/contract-chain.ts";
import { createEthereumView } from "../../../../src/api/ethereum/views/create-view.ts";
import { Port } from "../a-port.ts";
import { ContractBackend } from "./contract-backend.ts";

const [address, key] = [`0x${"77".repeat(20)}`, `0x${"11".repeat(32)}`];
const listOf = (length: number): Item => Array.from({ length }, () => "0x01");

function signedWith(accessList: Item): string {
  const numbers = [ethereumChainId(chainId), 0n, 0n, baseFee, 100_000n].map((one) =>
    toBeArray(one),
  );
  const fields = [...numbers, address, "0x", "0x", accessList];
  const digest = keccak256(concat(["0x02", encodeRlp(fields)]));
  const { yParity, r, s } = new SigningKey(carol.secretKey).sign(digest);
  return concat(["0x02", encodeRlp([...fields, ...[yParity, r, s].map((one) => toBeArray(one))])]);
}

function portOf({ backend }: ContractBackend): Port {
  return new Port(createEthereumView(backend, { sent: () => [], ofSender: () => [] }));
}

describe("a signed transaction of the wrong shape", () => {
  it("is refused by the port and by the chain", async () => {
    const opened = await ContractBackend.open();
    for (const [accessList, wanted] of [
      ["0x", /the access list is not a list of addresses/],
      [[[address, "0x"]], /the access list is not a list of addresses/],
      [[[listOf(20), [key]]], /the access list is not a list of addresses/],
      [[[address, [listOf(32)]]], /lists are nested too deeply/],
    ] satisfies [Item, RegExp][]) {
      const raw = signedWith(accessList);
      assert.match(
        String((await portOf(opened).refusal("eth_sendRawTransaction", raw))[1]),
        wanted,
      );
      assert.match(opened.chain.chain.check(getBytes(raw)).log, wanted);
    }
    assert.equal(opened.chain.chain.check(getBytes(signedWith([[address, [key]]]))).code, 0);
  });

  it("still executes before the upgrade, and its block can be read", async () => {
    const opened = await ContractBackend.open(upgradedAt(100n));
    const raw = signedWith([[address, "0x"]]);
    await opened.produce(getBytes(raw));
    const port = portOf(opened);
    assert.equal(
      Object(await port.result("eth_getTransactionReceipt", keccak256(raw))).status,
      "0x1",
    );
    const { transactions } = Object(await port.result("eth_getBlockByNumber", "latest", true));
    assert.deepEqual(transactions[0].accessList, [{ address, storageKeys: [] }]);
  });
});
