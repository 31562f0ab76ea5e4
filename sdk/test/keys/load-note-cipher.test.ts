import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { loadNoteCipher } from "#keys";

describe("encryption of private notes", () => {
  it("is the same where the native library has no build", async () => {
    const asked: string[] = [];
    const portable = await loadNoteCipher(async (name) => {
      asked.push(name);
      if (name === "sodium-native") throw new Error("no build for this platform");
      const { default: sodium } = await import("libsodium-wrappers");
      return sodium;
    });
    assert.deepEqual(asked, ["sodium-native", "libsodium-wrappers"]);
    const native = await loadNoteCipher();
    const [key, message] = [new Uint8Array(32).fill(1), new Uint8Array(5)];
    assert.deepEqual(portable.seal(key, message), native.seal(key, message));
    assert.deepEqual(portable.publicKeyOf(key), native.publicKeyOf(key));
    assert.deepEqual(native.open(key, portable.seal(key, message)), message);
  });

  it("refuses a library that lacks what it needs", async () => {
    await assert.rejects(
      loadNoteCipher(() => Promise.resolve({})),
      /libsodium-wrappers lacks what private notes need/,
    );
  });
});
