/** A pruned node answers alike on both engines: what its blocks no longer hold is not found. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { JsonRpcProvider, Wallet } from "ethers";
import { after, before, describe, it } from "mocha";
import { findCometbft } from "#processes";
import { aHome, removeHome } from "../../e2e/a-local-network.ts";
import { ANode } from "./a-node.ts";

for (const engine of ["embedded", "cometbft"]) {
  const cometbft = engine === "cometbft" ? findCometbft() : undefined;

  describe(`a pruned node under ${engine}`, function () {
    this.timeout(600_000);
    let node: ANode;
    let provider: JsonRpcProvider;
    let gone;

    const rest = async (path: string) => {
      const answer = await fetch(`${node.rest}/cosmos/${path}`);
      return { status: answer.status, ...(await answer.json()) };
    };
    const search = (query: string) => rest(`tx/v1beta1/txs?query=${encodeURIComponent(query)}`);

    before(async function () {
      if (engine === "cometbft" && cometbft === undefined) {
        assert.notEqual(process.env["CI"], "true", "CometBFT is missing");
        this.skip();
      }
      node = new ANode({ home: join(aHome(), "node"), index: 0, cometbft });
      node.init("--consensus.timeout_commit=5ms", "--state-sync.snapshot-interval=0");
      node.editGenesis(({ consensus_params: { evidence }, app_state: modules }) => {
        modules.staking.params.unbonding_time = "1s";
        // The node would send transactions of its own.
        modules.checkpoints = { params: { interval: "0" } };
        Object.assign(evidence, { max_age_num_blocks: "2", max_age_duration: "1" });
      });
      node.start();
      await node.reach(2n);
      provider = new JsonRpcProvider(node.ethereum, undefined, { cacheTimeout: -1 });
      gone = await pay();
      // The embedded engine prunes a hundred blocks at a time.
      await node.reach(gone.height + (cometbft === undefined ? 110n : 10n));
      await node.stop();
      node.ok("config", "set", "consensus.timeout_commit=1s", "min-retain-blocks=10");
      if (cometbft !== undefined) node.ok("cometbft", "configure");
      node.start();
      await node.until(async () => (await rest(`tx/v1beta1/txs/${gone.txhash}`)).status === 404);
    });

    after(async () => {
      provider?.destroy();
      await node?.stop();
      if (node !== undefined) removeHome(join(node.home, ".."));
    });

    async function pay() {
      const payer = new Wallet(readFileSync(node.paths.founderKey, "utf8").trim(), provider);
      const { hash } = await payer.sendTransaction({ to: payer.address, value: 1n });
      const [{ txhash, height }] = await node.until(async () => {
        const { total, tx_responses: found } = await search(`ethereum_tx.hash='${hash}'`);
        return total === "1" && found;
      });
      return { hash, txhash, height: BigInt(height) };
    }

    it("finds no transaction of a pruned block, and counts none", async () => {
      for (const query of [
        "message.module='evm'",
        "tx.height>0",
        `tx.height=${gone.height}`,
        `tx.height<=${gone.height} AND message.module EXISTS`,
        `tx.hash='${gone.txhash}'`,
      ]) {
        assert.partialDeepStrictEqual(await search(query), { status: 200, total: "0" }, query);
      }
      assert.equal(await provider.send("eth_getTransactionByHash", [gone.hash]), null);
      assert.equal(await provider.send("eth_getTransactionReceipt", [gone.hash]), null);
    });

    it("finds a later one alone", async () => {
      const { hash, txhash } = await pay();
      const found = await search("message.module='evm'");
      assert.deepEqual([found.total, found.tx_responses[0].txhash], ["1", txhash]);
      const { blockHash } = await provider.getTransactionReceipt(hash);
      assert.deepEqual((await provider.getBlock(blockHash)).transactions, [hash]);
    });
  });
}
