import assert from "node:assert/strict";
import { join } from "node:path";
import { describe, it } from "mocha";
import { bytesFromBech32 } from "@pyralog/chain/crypto";
import { hexFromAddress } from "@pyralog/sdk/text";
import { accountFromKeyFile, accountFromPhrase } from "../../../sdk/src/library/keys.ts";
import { aWallet, password } from "../commands/a-wallet.ts";

describe("pyralog-network/keys", () => {
  it("derives the same accounts from a mnemonic as Ethereum wallets do", async () => {
    const { address } = await accountFromPhrase("test ".repeat(11) + "junk");
    const hex = hexFromAddress(bytesFromBech32(address).bytes);
    assert.equal(hex, "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266");
  });

  it("opens the wallet's key files", async () => {
    const wallet = aWallet();
    const address = await wallet.addKey("alice");
    const path = join(wallet.home, "keystore/alice.json");
    assert.equal((await accountFromKeyFile(path, password)).address, address);
    await assert.rejects(accountFromKeyFile(path, "wrong one"), { code: "PASSWORD_WRONG" });
    wallet.remove();
  });

  it("MNEMONIC_INVALID, INDEX_INVALID: refuses an invalid mnemonic or index", async () => {
    await assert.rejects(accountFromPhrase("test test"), { code: "MNEMONIC_INVALID" });
    await assert.rejects(accountFromPhrase("test ".repeat(11) + "junk", -1), {
      code: "INDEX_INVALID",
    });
  });
});
