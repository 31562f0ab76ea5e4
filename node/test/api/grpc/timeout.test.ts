import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { encodeStatusMessage } from "@pyralog/grpc";
import { timeoutMsFrom } from "../../../src/api/grpc/timeout.ts";

describe("gRPC's headers", () => {
  it("give a time in any of six units", () => {
    const given = { "2H": 7_200_000, "3M": 180_000, "5S": 5000, "250m": 250, "1500u": 2, "1n": 1 };
    for (const [header, ms] of Object.entries(given)) assert.equal(timeoutMsFrom(header), ms);
  });

  it("give none where they are missing or malformed", () => {
    for (const header of [undefined, "", "5", "5s", "-1S", "123456789S"]) {
      assert.equal(timeoutMsFrom(header), undefined);
    }
  });

  it("carry a text as printable ASCII", () => {
    assert.equal(encodeStatusMessage("etcdserver: no leader"), "etcdserver: no leader");
    assert.equal(encodeStatusMessage("100 % für\n"), "100 %25 f%C3%BCr%0A");
  });
});
