import assert from "node:assert/strict";
import fc from "fast-check";
import { secp256k1Address } from "@pyralog/chain/crypto";
import { endorseNode, verifyRecord } from "#federation/discovery";
import { aRecord, crypto, secretOf, signed } from "./a-record.ts";

const faultOf = (bytes: Uint8Array): string => {
  const record = verifyRecord(crypto, bytes);
  return record.kind === "ok" ? "none" : record.error;
};

describe("a cluster record", () => {
  const agentSecret = secretOf("agent");

  it("gives the members of one cluster the same cluster id", () => {
    const [one, other] = [
      aRecord({ node: "a", cluster: "eu" }),
      aRecord({ node: "b", cluster: "eu" }),
    ];
    assert.equal(one.cluster, other.cluster);
    assert.notEqual(one.node, other.node);
    assert.notEqual(aRecord({ node: "a", cluster: "us", name: "eu" }).cluster, one.cluster);
  });

  it("is refused with any bit changed", () => {
    const genuine = signed({ region: "eu-west", chainId: "c", chainAddress: "10.0.0.1:26656" });
    fc.assert(
      fc.property(fc.nat(genuine.length - 1), fc.nat(7), (at, bit) => {
        assert.notEqual(faultOf(genuine.with(at, (genuine[at] ?? 0) ^ (1 << bit))), "none");
      }),
    );
  });

  it("names the agent that endorsed its node on its chain", () => {
    const endorsement = endorseNode(crypto, { agentSecret, chainId: "c", node: aRecord().node });
    const { agent } = aRecord({ chainId: "c", ...endorsement });
    assert.deepEqual(agent, secp256k1Address(crypto.secp256k1PublicKey(agentSecret)));
    assert.equal(faultOf(signed({ chainId: "c", node: "thief", ...endorsement })), "RECORD_FORGED");
    assert.equal(faultOf(signed({ chainId: "other", ...endorsement })), "RECORD_FORGED");
  });

  it("is refused with control characters, no name, a bad address or too many bytes", () => {
    const wrong = [
      { name: "a\u001b[2J" },
      { name: "" },
      { region: "x".repeat(71) },
      { address: "/unix/tmp/socket" },
      { chainAddress: "host" },
      { address: `${"h".repeat(3000)}:1` },
    ];
    for (const fields of wrong) assert.equal(faultOf(signed(fields)), "RECORD_MALFORMED");
  });

  it("is refused, never thrown, for arbitrary bytes", () => {
    fc.assert(fc.property(fc.uint8Array({ maxLength: 300 }), (bytes) => faultOf(bytes) !== "none"));
  });
});
