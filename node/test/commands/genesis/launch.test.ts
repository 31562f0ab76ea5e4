import assert from "node:assert/strict";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { after, before, describe, it } from "mocha";
import { Addresses } from "@pyralog/chain/execution";
import { ethAddress } from "@pyralog/chain/crypto";
import { createAddress } from "@pyralog/chain/types";
import { genTxDigest, genTxToJson, type GenTx } from "@pyralog/governance/genutil";
import { init, showNodeId, validateGenesis } from "#commands";
import { homePaths, loadNode, savedSetting } from "#config";
import { checkGenesis, startGenesis } from "#validator/app";
import { loadCrypto } from "#io";
import { addAccount } from "../../../src/commands/genesis/add-account.ts";
import { collect } from "../../../src/commands/genesis/collect.ts";
import { setParameters } from "../../../src/commands/genesis/set-parameters.ts";

const { crypto } = await loadCrypto();
const addresses = new Addresses("pyr");
const token = 10n ** 18n;
const bytesOf = (seed: number, length = 32): Uint8Array => new Uint8Array(length).fill(seed);

function addressOf(secretKey: Uint8Array): string {
  const publicKey = crypto.decompressSecp256k1(crypto.secp256k1PublicKey(secretKey));
  return addresses.text(createAddress(ethAddress(publicKey)));
}

const textOf = (home: string): string => fs.readFileSync(homePaths(home).genesis, "utf8");
const powersOf = (home: string): bigint[] =>
  startGenesis(loadNode({ home, checkGenesis }).genesis).validators.map(({ power }) => power);

describe("building a genesis", () => {
  let [root, base, peer, made] = ["", "", "", 0];

  before(async () => {
    root = fs.mkdtempSync(join(tmpdir(), "pyralog-launch-"));
    base = join(root, "base");
    await init({ home: base, moniker: "base", chainId: "launch-1" });
    await init({ home: join(root, "peer"), moniker: "peer" });
    peer = `${await showNodeId(join(root, "peer"))}@peer.example.com:26656`;
  });
  after(() => fs.rmSync(root, { recursive: true, force: true }));

  function aGenTx(
    seed: number,
    { secretKey = bytesOf(seed), ...changes }: Partial<GenTx & { secretKey: Uint8Array }> = {},
  ): string {
    const unsigned = {
      operator: addresses.require(addressOf(secretKey), "operator"),
      operatorKey: crypto.secp256k1PublicKey(secretKey),
      chainId: "launch-1",
      name: `org ${seed}`,
      website: "",
      details: "",
      peer,
      stake: { denom: "apyr", amount: BigInt(seed) * token },
      consensusKey: crypto.ed25519PublicKey(bytesOf(seed)),
      commission: { rate: "0", maxRate: "0", maxChangeRate: "0" },
      agent: createAddress(bytesOf(seed, 20)),
      agentKey: bytesOf(seed),
      agentFunds: token,
      ...changes,
    };
    const digest = genTxDigest(unsigned, addresses);
    const signature = crypto.signSecp256k1Digest({ secretKey, digest });
    return JSON.stringify(genTxToJson({ ...unsigned, signature }, addresses));
  }

  /** A copy of one home, with these operators funded and these gentxs waiting. */
  function aHome(funded: readonly number[], genTxs: readonly string[]): string {
    const home = join(root, `home-${made++}`);
    fs.cpSync(base, home, { recursive: true });
    for (const seed of funded) {
      addAccount({ home, account: addressOf(bytesOf(seed)), coins: "50pyr" });
    }
    fs.mkdirSync(join(home, "config/gentx"));
    for (const [at, text] of genTxs.entries()) {
      fs.writeFileSync(join(home, `config/gentx/${at}.json`), text);
    }
    return home;
  }
  const founderKey = (): Uint8Array =>
    Uint8Array.from(Buffer.from(fs.readFileSync(homePaths(base).founderKey, "utf8"), "hex"));

  const collected = (funded: number[], signed: number[]): string => {
    const home = aHome(
      funded,
      signed.map((seed) => aGenTx(seed)),
    );
    collect({ home });
    return textOf(home);
  };

  it("init puts stake behind its validator, and saves the key that owns it", () => {
    assert.deepEqual(powersOf(base), [100n]);
    assert.match(textOf(base), new RegExp(`"delegator_address": "${addressOf(founderKey())}"`));
    assert.equal(fs.statSync(homePaths(base).founderKey).mode & 0o777, 0o600);
  });

  it("collect replaces the founder and its coins, saves the peers, and can be repeated", () => {
    const home = aHome([2, 3], [aGenTx(2), `\uFEFF${aGenTx(3)}\r\n`]);
    setParameters({ home, words: ["membership.admission", "admitted"] });
    collect({ home });
    const first = textOf(home);
    assert.deepEqual(powersOf(home), [3n, 2n]);
    assert.ok(!first.includes(addressOf(founderKey())));
    collect({ home });
    assert.equal(textOf(home), first);
    assert.equal(savedSetting(home, "p2p.persistent_peers"), peer);
  });

  it("a founder that signs a gentx keeps its coins", () => {
    const home = aHome([], [aGenTx(2, { secretKey: founderKey() })]);
    collect({ home });
    assert.deepEqual(powersOf(home), [2n]);
    assert.ok(textOf(home).includes(`"${1_000_000n * token}"`));
  });

  it("the order of accounts and of files does not change the result", () => {
    const order = fc.shuffledSubarray([2, 3, 4], { minLength: 3 });
    const expected = collected([2, 3, 4], [2, 3, 4]);
    const isSame = (funded: number[], signed: number[]): boolean =>
      collected(funded, signed) === expected;
    fc.assert(fc.property(order, order, isSame), { numRuns: 3 });
  });

  it("GENTX_INVALID: collect names the file at fault, and changes nothing", () => {
    const wrong: readonly (readonly [string, RegExp])[] = [
      [aGenTx(3).replace('"3000', '"4000'), /did not sign/],
      [aGenTx(3).replace("peer.example", "evil.example"), /did not sign/],
      [aGenTx(3, { operator: addresses.require(addressOf(bytesOf(4)), "") }), /did not sign/],
      [aGenTx(3).replace("{", '{"extra":1,'), /no such field/],
      [aGenTx(3, { chainId: "other-1" }), /for the chain launch-1/],
      [aGenTx(3, { stake: { denom: "apyr", amount: 5n } }), /one unit of power/],
      [aGenTx(3, { consensusKey: crypto.ed25519PublicKey(bytesOf(2)) }), /already exist/],
      [aGenTx(5), /add-account/],
      [aGenTx(2, { name: "again" }), /remove one of them/],
      ["{", /write JSON/],
    ];
    const home = aHome([2, 3, 4], [aGenTx(2)]);
    const unchanged = textOf(home);
    for (const [text, reason] of wrong) {
      fs.writeFileSync(join(home, "config/gentx/1.json"), text);
      assert.throws(() => collect({ home }), { code: "GENTX_INVALID", message: reason });
      assert.throws(() => collect({ home }), { message: /gentx\/[01]\.json/ });
    }
    assert.equal(textOf(home), unchanged);
  });

  it("a gentx or a power that was changed after collect stops the genesis", async () => {
    const home = aHome([2], [aGenTx(2)]);
    collect({ home });
    const text = textOf(home);
    for (const [from, to, message] of [
      ['"agent_funds": "1', '"agent_funds": "2', /did not sign/],
      ['"power": "2"', '"power": "9"', /not theirs/],
    ] as const) {
      fs.writeFileSync(homePaths(home).genesis, text.replace(from, to));
      await assert.rejects(validateGenesis({ home }), { message });
    }
  });

  it("ARGUMENT_INVALID: add-account refuses bad input, and a second time needs --append", () => {
    const [home, account] = [aHome([2], []), addressOf(bytesOf(2))];
    for (const mistake of [
      { account, coins: "1pyr" },
      { account: `${account}x`, coins: "1pyr" },
      ...["0pyr", "1.5apyr", "5", "-1pyr"].map((coins) => ({ account, coins, append: true })),
    ]) {
      assert.throws(() => addAccount({ home, ...mistake }), { code: "ARGUMENT_INVALID" });
    }
    addAccount({ home, account, coins: "0.5pyr", append: true });
    assert.ok(textOf(home).includes('"50500000000000000000"'));
  });

  it("set writes parameters, refuses unknown ones, and stops once the chain has started", () => {
    const home = aHome([], []);
    setParameters({ home, words: ["gov.voting_period=10m", "chain_id", "30s"] });
    assert.match(textOf(home), /"30s"[^]*"voting_period": "600s"[^]*"expedited_\w+": "300s"/);
    for (const word of ["gov.voting=1s", "nothing.at_all=1", "consensus_params.block.x=1", "x"]) {
      assert.throws(() => setParameters({ home, words: [word] }), /unchanged|not a gen|no value/);
    }
    for (const name of ["chain.db", "application.db"]) fs.mkdirSync(join(home, "data", name));
    assert.throws(() => setParameters({ home, words: ["chain_id=b"] }), { code: "CHAIN_STARTED" });
  });
});
