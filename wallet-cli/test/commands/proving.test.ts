import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, it } from "mocha";
import {
  depositShielded,
  exitCodes,
  initCeremony,
  type GlobalOptions,
} from "@pyralog/wallet-cli/commands";
import type { Prover } from "@pyralog/sdk/context";
import { FakePool, standInProver } from "../../../sdk/test/client/a-pool.ts";
import { aWallet, type Wallet } from "./a-wallet.ts";

const hash = "ef".repeat(32);
const url = "https://keys.example/pool.zkey";

describe("the wallet's proving keys", () => {
  let wallet: Wallet;
  let pool: FakePool;
  let keys: Parameters<Prover["prove"]>[1]["key"][];

  beforeEach(async () => {
    wallet = aWallet();
    pool = new FakePool(wallet.chain);
    keys = [];
    wallet.rpc = pool;
    wallet.prover = {
      prove(split, options) {
        keys.push(options.key);
        return standInProver.prove(split, options);
      },
    };
    wallet.chain.fund(await wallet.addQuickKey("alice"), 10n ** 20n);
  });

  afterEach(() => wallet.remove());

  const deposit = (given: GlobalOptions = {}): ReturnType<Wallet["run"]> =>
    wallet.run((context) => depositShielded(context, "1pyr"), {
      from: "alice",
      passwordFile: wallet.passwordFile,
      yes: true,
      ...given,
    });

  it("come from the user's file before the chain's URL, and never from a path that a node names", async () => {
    await deposit();
    pool.registered = { provingKeyHash: hash, provingKeyUrl: url, developmentKey: false };
    await deposit({ provingKey: "pool.zkey" });
    pool.registered.provingKeyUrl = "pool.zkey";
    await deposit();
    assert.deepEqual(keys, [
      undefined,
      { hash, locations: ["pool.zkey", url], isDevelopment: false },
      { hash, locations: [], isDevelopment: false },
    ]);
  });

  it("are development keys on dev chains only", async () => {
    pool.registered = { provingKeyHash: hash, provingKeyUrl: "", developmentKey: true };
    assert.equal((await deposit()).exit, exitCodes.done);
    wallet.chain.dev = false;
    const { exit, error } = await deposit();
    assert.equal(exit, exitCodes.proofFailed);
    assert.match(error, /development key/);
    assert.equal(pool.sent.length, 1);
  });

  it("get no ceremony from flags that do not fit", async () => {
    const folder = join(wallet.home, "keys");
    for (const [circuit, batchSize, dryRun] of [
      ["joinsplit", "3", false],
      ["rollup", "three", false],
      ["rollup", "3", true],
    ] as const) {
      const asked = { folder, circuit, batchSize, phase1: undefined };
      const { exit } = await wallet.run((context) => initCeremony(context, asked), { dryRun });
      assert.equal(exit, exitCodes.usage);
    }
    assert.equal(existsSync(folder), false);
  });
});
