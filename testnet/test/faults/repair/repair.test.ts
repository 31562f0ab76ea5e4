/** An operator who does what the log says gets the chain back, and loses no record. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, cpSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { findCometbft } from "#processes";
import { sized } from "../../../../chain/test/sized.ts";
import { aHome, removeHome } from "../../e2e/a-local-network.ts";
import { blockHash } from "../released-home.ts";
import { ANode } from "./a-node.ts";

const record = { key: "Y29sb3Vy", value: "Ymx1ZQ==" };
const engines = sized({
  short: ["tendermint", "cometbft"],
  long: ["tendermint", "cometbft", "pos", "raft", "pbft"],
});

for (const engine of engines) {
  const cometbft = engine === "cometbft" ? findCometbft() : undefined;

  describe(`repairing a chain under ${engine}`, function () {
    this.timeout(600_000);
    let root = "";
    let validator: ANode;
    let follower: ANode;

    before(function () {
      if (engine === "cometbft" && cometbft === undefined) {
        assert.notEqual(process.env["CI"], "true", "CometBFT is missing");
        this.skip();
      }
      root = aHome();
      validator = new ANode({ home: join(root, "validator"), index: 0, cometbft });
      follower = new ANode({ home: join(root, "follower"), index: 1, cometbft });
      validator.init(`--consensus=${cometbft === undefined ? engine : "tendermint"}`);
      // The chain lacks `recovery`, and a vote has planned a misspelt name.
      validator.editGenesis(({ app_state: { upgrade } }) => {
        upgrade.modules.storage = 1;
        upgrade.plan = { name: "Recovery", height: "6", info: "see the release notes" };
      });
      const peers = `--p2p.persistent_peers=${validator.peer}`;
      follower.init(`--genesis=${validator.paths.genesis}`, peers);
    });

    after(async () => {
      await Promise.all([validator?.stop(), follower?.stop()]);
      if (root !== "") removeHome(root);
    });

    async function assertFollows() {
      const height = (await validator.height()) + 1n;
      await Promise.all([validator.reach(height), follower.reach(height)]);
      assert.equal(await blockHash(follower.rpc, height), await blockHash(validator.rpc, height));
      assert.equal((await follower.kv("range", { key: record.key })).kvs[0].value, record.value);
    }

    it("stops before an unknown upgrade, and tells Cosmovisor and the doctor", async () => {
      validator.start();
      await validator.says(/NEEDED at height: 6.*--unsafe-skip-upgrades 6/);
      assert.match(validator.log, /an upgrade is planned that this release lacks/);
      await validator.stop();
      assert.deepEqual(JSON.parse(readFileSync(validator.paths.upgradeInfo, "utf8")), {
        name: "Recovery",
        time: "0001-01-01T00:00:00Z",
        height: 6,
        info: "see the release notes",
      });
      assert.match(validator.run("doctor").stdout, /fail +upgrade +height 6 brings "Recovery"/);
    });

    it("waits there with its data closed if asked to, and reports the plan's height", async () => {
      validator.start("--await-upgrade");
      await validator.says(/waiting to be replaced/);
      const { stdout, stderr } = validator.run("status");
      assert.equal(JSON.parse(stdout + stderr).sync_info.latest_block_height, "6");
      // Cosmovisor copies the folder, and goes on if the command `pre-upgrade` exits with 1.
      cpSync(validator.paths.data, join(root, "data-backup"), { recursive: true });
      assert.equal(validator.run("pre-upgrade").status, 1);
      // The upgrade was due while the node still started: nothing may have opened afterwards.
      for (const url of [validator.rest, validator.cluster]) {
        await assert.rejects(fetch(url), ({ cause }) => cause.code === "ECONNREFUSED", url);
      }
      await validator.stop();
      assert.match(validator.run("status").stderr, /no node answers/);
    });

    it("skips it, and refuses to repair a node that runs", async () => {
      validator.start("--unsafe-skip-upgrades", "6", "900000");
      await validator.reach(8n);
      assert.match(validator.log, /upgrade skipped/);
      assert.ok(!existsSync(validator.paths.upgradeInfo));
      assert.match(await validator.metrics(), /_upgrade_unknown_height\{.*\} 0\n/);
      for (const verb of ["reset", "rollback"]) {
        assert.match(validator.run("chain", verb).stderr, /runs; stop it first/);
      }
      await validator.stop();
      const { upgrades } = JSON.parse(readFileSync(validator.paths.upgrades, "utf8"));
      assert.deepEqual(upgrades, [{ name: "unsafe-skip", height: "6" }]);
    });

    it("rebuilds the damaged state of a sole node from its blocks, skip included", async () => {
      const [, least] = /from (\d+) on/.exec(
        validator.run("upgrade", "plan", "recovery", "--height=1").stderr,
      );
      copyFileSync(validator.paths.upgrades, follower.paths.upgrades);
      validator.ok("upgrade", "plan", "recovery", `--height=${least}`);
      writeFileSync(join(validator.paths.data, "application.db", "CURRENT"), "rot");
      assert.match(validator.run("start").stderr, /application\.db.*run `pyralogd chain reset`/);
      assert.equal(JSON.parse(validator.ok("chain", "reset", "--json")).keptBlocks, true);
      follower.start();
      await follower.kv("put", record);
      validator.start();
      await validator.says(/upgrade applied/);
    });

    it("rolls back a node that missed an upgrade", async () => {
      await follower.says(
        cometbft === undefined
          ? /then run `pyralogd chain rollback`/
          : /wrong Block.Header.AppHash/,
      );
      await follower.stop();
      copyFileSync(validator.paths.upgrades, follower.paths.upgrades);
      const { next } = JSON.parse(follower.ok("chain", "rollback", "--json"));
      if (cometbft !== undefined) execFileSync(cometbft, next.split(" ").slice(1));
      follower.start();
      await assertFollows();
      assert.match(follower.log, /upgrade applied/);
      assert.match(validator.run("upgrade", "plan", "recovery", "--height=9000").stderr, /is done/);
    });

    it("syncs a reset node from its peer", async () => {
      await follower.stop();
      if (cometbft !== undefined) {
        follower.startCometbft();
        await follower.says(/failed to connect/);
        assert.match(follower.run("chain", "reset").stderr, /CometBFT runs; stop it first/);
        await follower.stop();
      }
      assert.match(follower.run("upgrade", "plan", "recovery", "--height=9000").stderr, /is done/);
      rmSync(join(follower.paths.data, "chain.db", "CURRENT"));
      const { removed, keptBlocks } = JSON.parse(follower.ok("chain", "reset", "--json"));
      assert.deepEqual([keptBlocks, removed.includes("data/chain.db")], [false, true]);
      follower.start();
      await assertFollows();
    });

    // CometBFT's sole validator never syncs blocks, and its rollback is the follower's.
    if (engine === "cometbft") return;

    it("lets a validator sign on after a rollback, and after a reset", async () => {
      await validator.stop();
      const { height } = JSON.parse(validator.ok("chain", "rollback", "--json"));
      validator.start();
      await follower.reach(BigInt(height) + 3n);
      await validator.stop();
      // The follower must have the last block before the validator drops it. A start may add one.
      let last;
      do {
        validator.start("--consensus.timeout_commit=1h");
        await validator.reach(1n);
        await follower.reach(await validator.height());
        await validator.stop();
        last = BigInt(JSON.parse(validator.ok("chain", "rollback", "--json")).height) + 1n;
      } while ((await follower.height()) < last);
      validator.ok("chain", "reset", "--no-keep-blocks");
      validator.start();
      await validator.reach(last + 3n);
    });
  });
}
