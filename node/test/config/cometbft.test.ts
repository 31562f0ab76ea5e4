import assert from "node:assert/strict";
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { hexFromBytes } from "@pyralog/chain/base";
import { ed25519Address } from "@pyralog/chain/crypto";
import { afterEach, beforeEach, describe, it } from "mocha";
import {
  cometbftHome,
  createNodeKey,
  createValidatorKey,
  failoverPath,
  heightSignedIn,
  jsonFromValidatorKey,
  loadConfig,
  saveCometbftHome,
  type Config,
} from "#config";
import { aHome } from "./a-home.ts";

const signedAt = (height: string) =>
  JSON.stringify({ height, round: 1, step: 2, signature: "AA==" }, undefined, 2);

describe('chain.engine = "cometbft"', () => {
  let made: ReturnType<typeof aHome>;
  const configWith = (flags: Readonly<Record<string, string>> = {}): Config =>
    loadConfig({ home: made.home, flags: { "chain.engine": "cometbft", ...flags } });
  const tomlPath = (): string => join(cometbftHome(made.home), "config/config.toml");
  const signFrom = (signFromHeight: bigint) => saveCometbftHome(configWith(), { signFromHeight });

  beforeEach(() => {
    made = aHome({ validatorKey: jsonFromValidatorKey(createValidatorKey()) });
  });
  afterEach(() => made.remove());

  it("refuses the embedded engine's state sync, failover and a mempool without recheck", () => {
    assert.throws(() => configWith({ "statesync.enable": "true" }), /excludes statesync\.enable/);
    assert.throws(() => configWith({ "mempool.recheck": "false" }), /excludes mempool\.recheck/);
    assert.throws(() => configWith({ "rpc.stamp_bits": "8" }), /excludes rpc\.stamp_bits/);
    assert.throws(() => configWith({ "chain.abci_laddr": "127.0.0.1:26657" }), /rpc\.laddr/);
    writeFileSync(failoverPath(made.home), '{"portOffset": 2}');
    assert.throws(() => configWith(), /excludes failover/);
  });

  it("gives CometBFT the peers under its own ids, and keeps what the operator added", () => {
    const { peerId, publicKey } = createNodeKey();
    saveCometbftHome(configWith(), { signer: "tcp://10.0.0.1:26661" });
    appendFileSync(tomlPath(), "[statesync]\nenable = true\n");
    const config = configWith({ "p2p.persistent_peers": `${peerId}@10.0.0.2:26656` });
    assert.equal(saveCometbftHome(config), "tcp://10.0.0.1:26661");
    const toml = readFileSync(tomlPath(), "utf8");
    assert.ok(toml.includes(`"${hexFromBytes(ed25519Address(publicKey))}@10.0.0.2:26656"`), toml);
    assert.match(toml, /\[statesync\]\nenable = true/);
    assert.doesNotMatch(toml, /priv_validator_key\.json/);
  });

  it("makes no new sign state for a key that may have signed, without a height", () => {
    saveCometbftHome(configWith());
    rmSync(cometbftHome(made.home), { recursive: true });
    assert.throws(() => saveCometbftHome(configWith()), /--sign-from-height.*plus one/);
    assert.ok(!existsSync(cometbftHome(made.home)));
    saveCometbftHome(configWith(), { signFromHeight: 70n });
    saveCometbftHome(configWith());
    assert.equal(heightSignedIn(made.home), 70n);
  });

  it("corrects a height that was named too high, but never forgets a signature", () => {
    const path = join(cometbftHome(made.home), "data/priv_validator_state.json");
    signFrom(70n);
    signFrom(55n);
    assert.equal(heightSignedIn(made.home), 55n);

    writeFileSync(path, signedAt("55"));
    assert.throws(() => signFrom(54n), /at least 55/);
    signFrom(90n);
    signFrom(80n);
    assert.equal(heightSignedIn(made.home), 80n);
    assert.throws(() => signFrom(54n), /at least 55/);
    signFrom(55n);
    assert.equal(readFileSync(path, "utf8"), signedAt("55"));

    writeFileSync(path, signedAt("60"));
    assert.throws(() => signFrom(55n), /at least 60/);
  });
});
