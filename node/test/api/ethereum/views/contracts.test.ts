import assert from "node:assert/strict";
import { Contract, ContractFactory, isError, Wallet, type TransactionReceipt } from "ethers";
import { describe, it } from "mocha";
import manifest from "../../../../../package.json" with { type: "json" };
import { hexFromBytes } from "@pyralog/chain/base";
import { carol } from "@pyralog/testnet/kit";
import { createEthereumView } from "../../../../src/api/ethereum/views/create-view.ts";
import { Port, token } from "../a-port.ts";
import { ContractBackend } from "./contract-backend.ts";

const nobodyWaits = { sent: () => [], ofSender: () => [] };
const receiver = `0x${"77".repeat(20)}`;

describe("the Ethereum port over the chain's own application", () => {
  it("lets ethers deploy a token, pay with it, and find the events", async () => {
    const { backend } = await ContractBackend.open();
    const port = new Port(createEthereumView(backend, nobodyWaits));
    const provider = port.provider();
    const signer = new Wallet(`0x${hexFromBytes(carol.secretKey)}`, provider);
    const factory = new ContractFactory(token.abi, token.bytecode, signer);
    const deployed = await factory.deploy("Test", "TST", 1_000n);
    await deployed.waitForDeployment();
    const contract = new Contract(await deployed.getAddress(), token.abi, signer);
    const sent = await contract.getFunction("transfer")(receiver, 5n);
    const receipt: TransactionReceipt = await sent.wait();
    assert.equal(receipt.status, 1);
    assert.equal(await contract.getFunction("balanceOf")(receiver), 5n);
    assert.equal((await contract.queryFilter("Transfer", 0, "latest")).length, 2);
    await assert.rejects(contract.getFunction("transfer").staticCall(receiver, 9_999n), (error) => {
      assert.ok(isError(error, "CALL_EXCEPTION"));
      return error.revert?.name === "ERC20InsufficientBalance";
    });
    provider.destroy();
  });

  it("names this program and its own version, in the form that geth's has", async () => {
    const { backend } = await ContractBackend.open();
    const name = await new Port(createEthereumView(backend, nobodyWaits)).result(
      "web3_clientVersion",
    );
    const [program, version, machine, runtime, ...others] = String(name).split("/");
    assert.deepEqual([program, version, others], ["Pyralog", `v${manifest.version}`, []]);
    assert.equal(machine, `${process.platform}-${process.arch}`);
    assert.equal(runtime, `node${process.versions.node}`);
  });

  it("answers in the published shapes, blocks and receipts included", async () => {
    const { backend } = await ContractBackend.open();
    const port = new Port(createEthereumView(backend, nobodyWaits));
    const provider = port.provider();
    const signer = new Wallet(`0x${hexFromBytes(carol.secretKey)}`, provider);
    const { hash } = await signer.sendTransaction({ to: receiver, value: 3n });
    await port.result("eth_getTransactionReceipt", hash);
    await port.result("eth_getTransactionByHash", hash);
    const block = await port.result("eth_getBlockByNumber", "latest", true);
    const before = await port.result("eth_getBlockByNumber", "0x1", true);
    assert.equal(Object(block).parentHash, Object(before).hash);
    assert.deepEqual(await port.result("eth_getBlockByHash", Object(before).hash, true), before);
    assert.equal(
      Object(before).parentHash,
      Object(await port.result("eth_getBlockByNumber", "0x0")).hash,
    );
    assert.equal(await port.result("eth_getBalance", receiver, "latest"), "0x3");
    await port.result("eth_feeHistory", "0x5", "latest", [20]);
    provider.destroy();
  });
});
