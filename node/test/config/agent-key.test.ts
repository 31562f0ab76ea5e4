import assert from "node:assert/strict";
import { readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { afterEach, beforeEach, describe, it } from "mocha";
import { base64FromBytes, hexFromBytes } from "@pyralog/chain/base";
import { createNativeCrypto, secp256k1Address } from "@pyralog/chain/crypto";
import { importAgent, rotateAgent, showAgent } from "#commands";
import {
  createAgentKey,
  lineFromMistake,
  loadAgentKey,
  saveAgentKey,
  type AgentKey,
} from "#config";
import { aHome } from "./a-home.ts";

const crypto = createNativeCrypto();

describe("an agent's key file", () => {
  let made: ReturnType<typeof aHome>;
  let path = "";
  let key: AgentKey;

  beforeEach(() => {
    made = aHome();
    path = made.paths.agentKey;
    key = createAgentKey();
    saveAgentKey(path, key);
  });

  afterEach(() => made.remove());

  it("gives back the key that it was made from, to its owner alone, and is never replaced", () => {
    assert.deepEqual(loadAgentKey(path), { kind: "ok", value: key });
    assert.equal(statSync(path).mode & 0o777, 0o600);
    assert.throws(() => saveAgentKey(path, createAgentKey()), { code: "EEXIST" });
  });

  it("has the public keys and the address that the chain sees", () => {
    const { account, encryption } = key;
    assert.deepEqual(account.publicKey, crypto.secp256k1PublicKey(account.secretKey));
    assert.deepEqual(account.address, secp256k1Address(account.publicKey));
    assert.deepEqual(encryption.publicKey, crypto.x25519PublicKey(encryption.secretKey));
  });

  it("is shown as the wallet takes it, and made where an earlier version made none", async () => {
    const shown = `0x${hexFromBytes(key.account.address)} ${base64FromBytes(key.encryption.publicKey)}`;
    assert.equal(await showAgent(made.home), shown);
    rmSync(path);
    const other = await showAgent(made.home);
    assert.notEqual(other, shown);
    assert.equal(await showAgent(made.home), other);
  });

  const keyNow = (): AgentKey => {
    const loaded = loadAgentKey(path);
    assert.ok(loaded.kind === "ok");
    return loaded.value;
  };

  it("keeps the old keys when it is rotated, and the account where that is asked for", async () => {
    const told = await rotateAgent({ home: made.home });
    assert.ok(told.includes(`pyralog cluster agent ${await showAgent(made.home)}`));
    const second = keyNow();
    assert.notDeepEqual(second.account, key.account);
    await rotateAgent({ home: made.home, keepAccount: true });
    const third = keyNow();
    assert.deepEqual(third.account, second.account);
    assert.notDeepEqual(third.encryption, second.encryption);
    assert.deepEqual(
      third.retired.map(({ encryption }) => encryption),
      [second.encryption, key.encryption],
    );
    assert.equal(statSync(path).mode & 0o777, 0o600);
  });

  it("imports the keys of another file as retired ones, once", async () => {
    const [other, file] = [createAgentKey(), `${path}.other`];
    saveAgentKey(file, other);
    await importAgent({ home: made.home, file });
    assert.match(await importAgent({ home: made.home, file }), /already/);
    const { account, encryption } = other;
    assert.deepEqual(keyNow(), { ...key, retired: [{ account, encryption }] });
  });

  it("AGENT_KEYS_TOO_MANY: drops no retired key by itself", async () => {
    rmSync(path);
    saveAgentKey(path, { ...key, retired: Array.from({ length: 32 }, () => key) });
    const before = keyNow();
    await assert.rejects(rotateAgent({ home: made.home }), { code: "AGENT_KEYS_TOO_MANY" });
    assert.deepEqual(keyNow(), before);
  });

  it("KEY_FILE_INVALID: half of another key, no secret, or something else, never shown", () => {
    const text = readFileSync(path, "utf8");
    const zero = new Uint8Array(65);
    const secret = base64FromBytes(key.account.secretKey).slice(0, 20);
    const others = [
      text.replace(/"value": ".{8}/, '"value": "AAAAAAAA'),
      text.replace(/"value": "[^"]+"/, `"value": "${base64FromBytes(zero)}"`),
      text.replace("PrivKeyX25519", "PrivKeyEd25519"),
      text.replace(/"value": "[^"]+"/, '"value": "!"'),
      "{}",
      text.replace("{", '{"retired": [{}],'),
      text.replace("{", '{"retired": 1,'),
    ];
    for (const other of others) {
      writeFileSync(path, other);
      const loaded = loadAgentKey(path);
      assert.ok(loaded.kind === "refused" && loaded.error.code === "KEY_FILE_INVALID", other);
      assert.ok(!lineFromMistake(loaded.error).includes(secret));
    }
  });
});
