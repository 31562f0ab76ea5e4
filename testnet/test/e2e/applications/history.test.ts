/** `pyralog history` and the library, against the data API in this process. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, it } from "mocha";
import { checkHistoryProof, historyProofFromJson } from "@pyralog/chain/history";
import { raiseLevelRequest } from "@pyralog/node/cluster/machine";
import * as exported from "@pyralog/wallet-cli/commands";
import { connectData } from "../../../../sdk/src/library/data.ts";
import { aWallet } from "../../../../wallet-cli/test/commands/a-wallet.ts";
import { aDataPort } from "../a-data-port.ts";

const commands = { ...exported };
const auditing = (...against) => ["auditLog", { prefix: "/o/", against }];

async function aCluster() {
  const port = await aDataPort();
  await port.backend.propose(raiseLevelRequest(2));
  const endpoint = `127.0.0.1:${port.port}`;
  const data = await connectData({ endpoints: [endpoint] });
  const stop = () => {
    data.close();
    return port.stop();
  };
  return { endpoint, data, stop };
}

describe("a history", () => {
  let cluster, data, wallet, file;

  beforeEach(async () => {
    [cluster, wallet] = [await aCluster(), aWallet()];
    ({ data } = cluster);
    file = join(wallet.home, "proof.json");
    await data.put("/o/1", "old");
  });

  afterEach(async () => {
    await cluster.stop();
    wallet.remove();
  });

  const run = ([name, words = {}], options = {}) =>
    wallet.run(
      (context) => commands[name](context, { endpoint: cluster.endpoint, ...words }),
      options,
    );
  const json = async (command) => JSON.parse((await run(command, { json: true })).out);

  it("is enabled, listed, shown and proved", async () => {
    await run(["enableLog", { prefix: "/o/" }], { dryRun: true });
    assert.match((await run(["listLogs"])).out, /^no logs/);
    assert.match((await run(["enableLog", { prefix: "/o/" }])).out, /is logged: 2 entries/);
    await data.put("/o/1", "new\nrevision 9");
    await data.delete("/o/1");
    assert.equal((await json(["listLogs"])).logs[0].size, 4);
    const { out } = await run(["showChanges", { key: "/o/", isPrefix: true }]);
    assert.deepEqual(
      out
        .trimEnd()
        .replaceAll(/ {2}\d{4}-\S+Z /g, "")
        .split("\n"),
      [
        "revision 4 anonymous  delete /o/1",
        "revision 3 anonymous  put /o/1 = new revision 9",
        "revision 2 cluster  existing /o/1 = old",
      ],
    );
    const { changes } = await json(["showChanges", { key: "/o/1", revision: "3", limit: "1" }]);
    assert.deepEqual(
      changes.map(({ value }) => value),
      ["new\nrevision 9"],
    );
    for (const withoutValue of [false, true]) {
      await run(["proveKey", { key: "/o/1", revision: "2", output: file, withoutValue }]);
      const proof = JSON.parse(readFileSync(file, "utf8"));
      checkHistoryProof(historyProofFromJson(proof));
      assert.equal(proof.value, withoutValue ? "" : "old");
    }
    const request = { method: "POST", body: JSON.stringify({ key: btoa("/o/1"), limit: 1 }) };
    const answer = await fetch(`http://${cluster.endpoint}/v3/history/changes`, request);
    assert.equal((await answer.json()).records[0].entry.kind, "delete");
  });

  it("is audited against a kept proof, which another history fails", async () => {
    await data.history.enable("/o/");
    const proof = await data.history.prove("/o/1");
    writeFileSync(file, `\uFEFF${JSON.stringify(proof, undefined, 1).replaceAll("\n", "\r\n")}`);
    await data.put("/o/2", "2");
    assert.match(
      (await run(auditing(file))).out,
      /passed: .* 3 entries .* 2 records\n.* last 1 entry/,
    );
    assert.equal((await data.history.audit("/o/", { against: [proof] })).witnessedEntries, 2);
    await cluster.stop();
    cluster = await aCluster();
    await cluster.data.history.enable("/o/");
    const { exit, out } = await run(auditing(file), { json: true });
    assert.deepEqual([exit, JSON.parse(out).findings[0].kind], [7, "rewritten"]);
    writeFileSync(file, JSON.stringify({ ...proof, value: "other" }));
    assert.equal((await run(auditing(file))).exit, 7);
  });

  it("erases a key, and says what is left", async () => {
    await data.history.enable("/o/");
    const erasing = ["eraseKey", { key: "/o/1", compact: false }];
    await run(erasing, { dryRun: true });
    assert.equal(await data.get("/o/1"), "old");
    assert.match((await run(erasing, { yes: true })).out, /is deleted.*compact --physical 3`/s);
    const left = await data.history.erase("/o/1", { compact: true });
    assert.deepEqual(left, { isDeleted: false, compactRevision: 0, isReplicated: false });
    const changes = await Array.fromAsync(data.history.log("/o/1"));
    assert.deepEqual(
      changes.map(({ kind, isErased, value }) => `${kind} ${isErased} ${value}`),
      ["erase false", "erase false", "delete true", "existing true"].map(
        (one) => `${one} undefined`,
      ),
    );
    assert.equal((await json(auditing())).erasedEntries, 2);
  });

  it("refuses bad input, and says what to do", async () => {
    await data.history.enable("/o/");
    for (const [command, message] of [
      [["enableLog", { prefix: "" }], /is empty/],
      [["enableLog", { prefix: "/" }], /overlaps a logged one: \/o\//],
      [["showChanges", { key: "/x" }], /no logged prefix.*history list/],
      [["showChanges", { key: "/o/1", revision: "0" }], /positive whole number/],
      [["proveKey", { key: "/o/1", revision: "1" }], /no entry of this key up to revision 1/],
      [["proveKey", { key: "/o/1", output: join(file, "x") }], /cannot be written/],
      [auditing(file), /cannot be read/],
    ]) {
      const { exit, error } = await run(command);
      assert.equal(exit, 2);
      assert.match(error, message);
    }
    await assert.rejects(data.history.prove(5), { code: "USAGE" });
    await assert.rejects(data.history.prove("/o/1", { revision: 1.5 }), { code: "USAGE" });
  });
});
