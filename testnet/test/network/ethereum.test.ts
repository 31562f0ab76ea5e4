/** Unmodified ethers and viem on a local network, and CosmJS beside them with the same key. */
import assert from "node:assert/strict";
import { DirectEthSecp256k1Wallet } from "@cosmjs/proto-signing";
import { coins, GasPrice, SigningStargateClient } from "@cosmjs/stargate";
import { Contract, ContractFactory, JsonRpcProvider, parseEther, Wallet } from "ethers";
import { after, before, describe, it } from "mocha";
import { createPublicClient, createWalletClient, defineChain, http, parseAbi } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { bytesFromHex } from "@pyralog/chain/base";
import { token } from "../../../node/test/api/ethereum/a-port.ts";
import type { LocalNetwork } from "../e2e/a-local-network.ts";
import { sharedNetwork } from "./shared-network.ts";

const receiver = `0x${"77".repeat(20)}` as const;
const abi = parseAbi([
  "constructor(string name, string symbol, uint256 supply)",
  "function transfer(address to, uint256 value) returns (bool)",
  "function balanceOf(address owner) view returns (uint256)",
]);

describe("Ethereum's tools on a local network", () => {
  const privateKey = `0x${"5a".repeat(32)}` as const;
  let network: LocalNetwork;
  let url = "";
  let provider: JsonRpcProvider;
  let signer: Wallet;
  let cosmos: SigningStargateClient;
  let own = "";

  before(async () => {
    network = await sharedNetwork();
    url = network.ready.clusters[0]?.nodes[0]?.ethereum ?? "";
    provider = new JsonRpcProvider(url, undefined, { pollingInterval: 300 });
    signer = new Wallet(privateKey, provider);
    const wallet = await DirectEthSecp256k1Wallet.fromKey(bytesFromHex(privateKey.slice(2)), "pyr");
    own = (await wallet.getAccounts())[0]?.address ?? "";
    cosmos = await SigningStargateClient.connectWithSigner(network.rpc(0), wallet, {
      gasPrice: GasPrice.fromString("1000000000apyr"),
      broadcastPollIntervalMs: 300,
    });
    const paid = network.testnet("faucet", own, "100pyr");
    assert.equal(paid.status, 0, paid.stderr);
  });

  after(() => {
    provider.destroy();
    cosmos.disconnect();
  });

  it("lets ethers deploy a token, pay with it, and find the events", async () => {
    const factory = new ContractFactory(token.abi, token.bytecode, signer);
    const deployed = await factory.deploy("Test", "TST", 1_000n);
    await deployed.waitForDeployment();
    const contract = new Contract(await deployed.getAddress(), token.abi, signer);
    const sent = await contract.getFunction("transfer")(receiver, 5n);
    assert.equal((await sent.wait()).status, 1);
    assert.equal(await contract.getFunction("balanceOf")(receiver), 5n);
    assert.equal((await contract.queryFilter("Transfer", 0, "latest")).length, 2);
  });

  const newestOf = (who: string) => {
    const { stdout, stderr } = network.pyralog("account", "history", who, "--limit=1", "--json");
    return JSON.parse(stdout).txs?.[0] ?? assert.fail(stderr);
  };

  it("lists a payment in the history of payer and payee", async () => {
    const payee = Wallet.createRandom().address;
    await (await signer.sendTransaction({ to: payee, value: 7n })).wait();
    const [sent, got] = [newestOf(signer.address), newestOf(payee)];
    assert.deepEqual([sent.signed, got.signed, got.received], [true, false, true]);
    assert.equal(sent.hash, got.hash);
    assert.match(got.summary, new RegExp(payee));
    assert.equal(got.movements[0].amount, "7");
  });

  it("lets viem do the same", async () => {
    const { chainId } = await provider.getNetwork();
    const nativeCurrency = { name: "PYR", symbol: "PYR", decimals: 18 };
    const rpcUrls = { default: { http: [url] } };
    const chain = defineChain({ id: Number(chainId), name: "Pyralog", nativeCurrency, rpcUrls });
    const account = privateKeyToAccount(`0x${privateKey.slice(2)}`);
    const reader = createPublicClient({ chain, transport: http(), pollingInterval: 300 });
    const writer = createWalletClient({ chain, transport: http(), account });
    const { bytecode } = token;
    const creation = await writer.deployContract({ abi, bytecode, args: ["Test", "TST", 1_000n] });
    const { contractAddress: address } = await reader.waitForTransactionReceipt({ hash: creation });
    assert.ok(typeof address === "string");
    const transfer = { address, abi, functionName: "transfer", args: [receiver, 7n] } as const;
    const hash = await writer.writeContract(transfer);
    assert.equal((await reader.waitForTransactionReceipt({ hash })).status, "success");
    const balanceOf = { address, abi, functionName: "balanceOf", args: [receiver] } as const;
    assert.equal(await reader.readContract(balanceOf), 7n);
  });

  it("counts one balance and one sequence, whether ethers or CosmJS pays", async () => {
    for (const round of [1n, 2n]) {
      const sent = await signer.sendTransaction({ to: receiver, value: parseEther("1") });
      assert.equal((await sent.wait())?.status, 1);
      const paid = await cosmos.sendTokens(own, own, coins("1", "apyr"), "auto");
      assert.equal(paid.code, 0, paid.rawLog);
      const { sequence } = await cosmos.getSequence(own);
      assert.equal(await provider.getTransactionCount(signer.address), sequence);
      const { amount } = await cosmos.getBalance(own, "apyr");
      assert.equal(await provider.getBalance(signer.address), BigInt(amount));
      assert.equal(await provider.getBalance(receiver), round * parseEther("1"));
    }
  });
});
