import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { ChainError } from "@pyralog/chain/base";
import { ClientError } from "@pyralog/sdk/client";
import { explained } from "@pyralog/sdk/data";

const refusal = (text: string): ClientError =>
  new ClientError({ code: "RPC_REFUSED", message: `etcdserver: ${text}` });

describe("a refusal of the data port", () => {
  it("keeps its code and its words, and gains a remedy", () => {
    const cases = [
      ["mvcc: database space exceeded", /alarm disarm/],
      ["cluster has not caught up with the chain", /agent_key\.json/],
      ["key is held by a transaction across clusters", /Try again/],
      ["authentication failed, invalid user ID or password", /--user-password-file/],
      ["transaction is not in doubt in this cluster", /pyralog cluster in-doubt/],
    ] as const;
    for (const [text, remedy] of cases) {
      const error = explained(refusal(text));
      assert.ok(error instanceof ChainError);
      assert.equal(error.code, "RPC_REFUSED");
      assert.ok(error.message.startsWith(`etcdserver: ${text}`));
      assert.match(error.message, remedy);
    }
  });

  it("names the permissions that a command needs, when one is denied", () => {
    const needs = "readwrite on /actors/";
    const denied = explained(refusal("permission denied"), needs);
    assert.equal(denied.code, "RPC_REFUSED");
    assert.match(denied.message, /^etcdserver: permission denied.*needs readwrite on \/actors\//);
    assert.doesNotMatch(
      explained(refusal("mvcc: database space exceeded"), needs).message,
      /needs/,
    );
  });

  it("stays as it is where no remedy is known", () => {
    const error = refusal("permission denied");
    assert.equal(explained(error), error);
  });
});
