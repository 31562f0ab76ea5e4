/** A STARK rollup by the command line alone, on one validator whose chain is not `dev`. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { after, before, describe, it } from "mocha";
import { createRpc, textAt } from "@pyralog/sdk/client";
import { SoloChain } from "../../../src/commands/soak/solo-chain.ts";
import { portOf } from "../../e2e/port-of.ts";

const proposal = fileURLToPath(
  new URL("../../../../examples/open-stark-rollup.json", import.meta.url),
);
const founder = ["--from", "founder"];
const payee = `0x${"11".repeat(20)}`;
const pyr = 10n ** 18n;

describe("a STARK rollup on a chain with no ceremony", function () {
  this.timeout(900_000);
  let root = "";
  let chain: SoloChain;

  before(async () => {
    root = mkdtempSync(join(tmpdir(), "pyralog-stark-"));
    chain = new SoloChain(root, () => undefined);
    const flags = ["--rollup.sequencer", "true"];
    await chain.start({ votingSeconds: 20, basePort: portOf(0), flags });
  });

  after(async () => {
    await chain.stop();
    rmSync(root, { recursive: true, force: true });
  });

  it("is opened by a vote, makes payments final, and proves its state transition", async () => {
    const [agent = ""] = (await chain.node("show-agent")).split(/\s/);
    await chain.wallet("tx", "send", agent, "10pyr", ...founder);
    await chain.wallet("gov", "propose", proposal, ...founder);
    await chain.wallet("gov", "vote", "1", "yes", ...founder);
    const rpc = createRpc(chain.rpc);
    const isOpen = () =>
      rpc.call("rollup_status", {}).then(
        () => true,
        () => false,
      );
    for (let tries = 0; tries < 240 && !(await isOpen()); tries++) await sleep(500);

    await chain.wallet("rollup", "deposit", "10pyr", ...founder);
    const sent = await chain.wallet("rollup", "send", payee, "3pyr", ...founder);
    assert.deepEqual([sent["status"], sent["batch"]], ["final", 1]);
    const exit = await chain.wallet("rollup", "exit", ...founder);
    assert.match(JSON.stringify(exit["paid"]), new RegExp(`"${7n * pyr}"`));

    const file = join(root, "transition.json");
    const proved = await chain.wallet("rollup", "prove-transition", file, "--first", "1");
    assert.deepEqual([proved["lastBatch"], proved["updates"]], [2, 3]);
    const status = await rpc.call("status", {});
    const trust = ["height", "hash"].map((name) =>
      textAt(status, "sync_info", `latest_block_${name}`),
    );
    const verify = () =>
      chain.wallet("rollup", "verify-transition", file, "--verify", "--trust", trust.join(":"));
    const { changes, verified } = await verify();
    assert.notEqual(verified, undefined);
    assert.match(JSON.stringify(changes), new RegExp(`"${-10n * pyr}".*"${3n * pyr}"`));

    const written = JSON.parse(readFileSync(file, "utf8"));
    writeFileSync(file, JSON.stringify({ ...written, lastBatch: 1 }));
    await assert.rejects(verify(), /PROOF_FAILED.*newRoot is not the chain's root/s);
  });
});
