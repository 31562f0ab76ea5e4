/**
 * The Ethereum port compared with Anvil's: both execute the same signed transactions and answer the
 * same calls, gas included, and Forge broadcasts the same script to both.
 */
import assert from "node:assert/strict";
import { id, parseEther, parseUnits, toQuantity, Wallet, type TransactionRequest } from "ethers";
import { after, before, describe, it } from "mocha";
import { aHome, removeHome, startLocalNetwork } from "../e2e/a-local-network.ts";
import { calls, failing, reads, sender, transactions } from "./ethereum/cases.ts";
import { ForgeProject, hasFoundry, startAnvil } from "./ethereum/foundry.ts";
import { comparableAnswer, comparableReceipt, Port } from "./ethereum/port.ts";

const missing = hasFoundry ? "" : " (skipped: no Foundry; run testnet/tools/install-programs.sh)";
const scripter = new Wallet(id("judge: forge"));
const funds = parseEther("100");
const price = parseUnits("200", "gwei");

function signAll(
  signer: Wallet,
  { requests, chainId }: { requests: readonly TransactionRequest[]; chainId: bigint },
): Promise<string[]> {
  const signed = requests.map((request, nonce) => {
    const { type = 2 } = request;
    const fees =
      Number(type) < 2 ? { gasPrice: price } : { maxFeePerGas: price, maxPriorityFeePerGas: 1n };
    return signer.signTransaction({ type, chainId, nonce, gasLimit: 250_000, ...fees, ...request });
  });
  return Promise.all(signed);
}

describe(`the Ethereum port beside Anvil 1.7.1${missing}`, function () {
  this.timeout(90_000);
  const stops: (() => Promise<void> | void)[] = [];
  let chainId = 0n;
  let [ours, anvil] = [new Port(""), new Port("")];
  let receipts: (readonly unknown[])[] = [];

  async function assertAlike(method: string, params: readonly unknown[]): Promise<void> {
    const [got, wanted] = await Promise.all(
      [ours, anvil].map((port) => port.answer(method, ...params)),
    );
    assert.ok(got !== undefined && wanted !== undefined);
    const both = `${method}: ours ${JSON.stringify(got)}, Anvil's ${JSON.stringify(wanted)}`;
    assert.deepEqual(comparableAnswer(got), comparableAnswer(wanted), both);
  }

  before(async function () {
    if (!hasFoundry) {
      assert.notEqual(process.env["CI"], "true", "Foundry must be there under CI=true");
      this.skip();
    }
    const home = aHome();
    stops.unshift(() => removeHome(home));
    const network = await startLocalNetwork({ home, clusters: 1 });
    stops.unshift(async () => void (await network.stop()));
    ours = new Port(network.ready.clusters[0]?.nodes[0]?.ethereum ?? "");
    chainId = BigInt(String(await ours.result("eth_chainId")));
    const running = await startAnvil(chainId);
    stops.unshift(() => running.stop());
    anvil = new Port(running.url);

    const payees = [sender.address, scripter.address];
    for (const payee of payees) await anvil.result("anvil_setBalance", payee, toQuantity(funds));
    const alice = new Wallet(
      Wallet.fromPhrase(network.ready.accounts[0]?.mnemonic ?? "").privateKey,
    );
    const payments = payees.map((to) => ({ to, value: funds }));
    await ours.execute(await signAll(alice, { requests: payments, chainId }));

    const requests = transactions(chainId).map(([, request]) => request);
    const signed = await signAll(sender, { requests, chainId });
    receipts = await Promise.all([ours.execute(signed), anvil.execute(signed)]);
  });

  after(async () => {
    for (const stop of stops) await stop();
  });

  // The names are the same on every chain.
  for (const [index, [name]] of transactions(1n).entries()) {
    it(`gives the same receipt for ${name}`, () => {
      const [got, wanted] = receipts.map((list) => comparableReceipt(list[index]));
      assert.deepEqual(got, wanted);
      assert.equal(Object(got).status, failing.has(name) ? "0x0" : "0x1");
    });
  }

  it("is left with the same state", async () => {
    for (const [method, ...params] of reads) await assertAlike(method, [...params, "latest"]);
  });

  for (const [index, [name]] of calls(1n).entries()) {
    it(`calls, estimates and fills alike with ${name}`, async () => {
      const [, params = []] = calls(chainId)[index] ?? [];
      const { error } = await ours.answer("eth_call", ...params);
      assert.equal(error !== undefined, failing.has(name), error?.message);
      await assertAlike("eth_call", params);
      await assertAlike("eth_estimateGas", params);
      // Anvil fills without overrides, and only for a sender that is named.
      const [request] = params;
      if (params.length === 2 && "from" in Object(request))
        await assertAlike("eth_fillTransaction", [request]);
    });
  }

  it("takes `forge script --broadcast` with CREATE2, a pairing and the stipend", async () => {
    const project = new ForgeProject();
    stops.unshift(() => project.remove());
    const wanted = await project.broadcast({ url: anvil.url, chainId, sender: scripter });
    const got = await project.broadcast({ url: ours.url, chainId, sender: scripter });
    assert.deepEqual(
      got.map((receipt) => Object(receipt).status),
      Array(5).fill("0x1"),
    );
    assert.deepEqual(got.map(comparableReceipt), wanted.map(comparableReceipt));
  });
});
