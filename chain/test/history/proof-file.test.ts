import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { bytesFromText, defined, hexFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  checkHistoryProof,
  historyCommitment,
  historyLeafHash,
  historyLogId,
  historyProofFromJson,
  historyProofToJson,
} from "@pyralog/chain/history";
import { merkleInnerHash } from "@pyralog/chain/merkle";

function aProof(value = bytesFromText("7")) {
  const named = { prefix: bytesFromText("/a/"), nonce: new Uint8Array(32).fill(1) };
  const opening = { salt: new Uint8Array(16).fill(2), value };
  const entry = {
    kind: "put",
    key: bytesFromText("/a/é"),
    revision: 5,
    timeMs: 1000,
    origin: "client",
    source: "",
    user: "ann",
    commitment: historyCommitment(opening),
  };
  const sibling = new Uint8Array(32).fill(3);
  return {
    log: { ...named, id: defined(historyLogId(named), "an id") },
    record: { index: 1, entry, ...opening },
    head: { size: 2, root: merkleInnerHash(sibling, historyLeafHash(entry)) },
    path: [sibling],
    anchor: { chainId: "test", cluster: "operator", height: 9, number: 2 },
  };
}

const aFile = () => JSON.parse(JSON.stringify(historyProofToJson(aProof())));
const check = (file: unknown) => checkHistoryProof(historyProofFromJson(file));

describe("a history proof", () => {
  it("keeps the encoding of a leaf", () => {
    const entry = { ...aProof().record.entry, commitment: Uint8Array.of(9) };
    assert.equal(
      hexFromBytes(etcd.historyEntryWire.encode(entry)),
      "0a0370757412052f612fc3a9180520e8072a06636c69656e743a03616e6e420109",
    );
  });

  it("survives its file, with any bytes", () => {
    for (const value of [[], [0xff, 0], [0xef, 0xbb, 0xbf, 65]]) {
      const proof = aProof(Uint8Array.from(value));
      const read = historyProofFromJson(JSON.parse(JSON.stringify(historyProofToJson(proof))));
      assert.deepEqual(read, proof);
      checkHistoryProof(read);
    }
  });

  it("takes at most two bytes of its file for a byte of any value", () => {
    for (let byte = 0; byte < 256; byte++) {
      const file = JSON.stringify(historyProofToJson(aProof(new Uint8Array(1000).fill(byte))));
      assert.ok(file.length < 3000, `${file.length} bytes for ${byte}`);
    }
  });

  it("holds without its value and salt", () => {
    check({ ...aFile(), value: "", salt: "" });
  });

  it("is false after any change", () => {
    const file = aFile();
    const entries = { kind: "delete", key: "/a/b", revision: 6, timeMs: 1, user: "bob" };
    const changes = [
      ...Object.entries({ ...entries, origin: "peer", source: "x" }).map(([name, value]) => ({
        entry: { ...file.entry, [name]: value },
      })),
      { value: "8" },
      { salt: "" },
      { salt: `${file.salt}37`, value: "" },
      { index: 0 },
      { path: [] },
      { log: { ...file.log, prefix: "/" } },
      { head: { ...file.head, size: 3 } },
    ];
    for (const change of changes) {
      assert.throws(() => check({ ...file, ...change }), { code: "HISTORY_PROOF_INVALID" });
    }
  });

  it("refuses other JSON", () => {
    const changes = [
      { format: "other" },
      { index: -1 },
      { index: "1" },
      { salt: "xy" },
      { path: "00" },
      { path: [1] },
      { value: { base64: "?" } },
      { value: "\uD800" },
      { log: null },
      { approved: true },
    ];
    for (const file of [null, 1, [], {}, ...changes.map((one) => ({ ...aFile(), ...one }))]) {
      assert.throws(() => check(file), { code: "HISTORY_PROOF_MALFORMED" });
    }
  });
});
