import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { after, describe, it } from "mocha";
import { fromBigEndian } from "@pyralog/chain/base";
import { createGroup, slowPower } from "../../src/commands/delay/group.ts";
import { ProgressFile } from "../../src/commands/delay/progress-file.ts";
import { evaluate, isValid, rsa2048 } from "../../src/commands/delay/vdf.ts";
import { evaluateVdf, openFile, sealFile, verifyVdf } from "../../src/commands/delay/verbs.ts";
import { aWallet } from "./a-wallet.ts";

const group = createGroup(rsa2048, assert.fail);

function evaluated(statement) {
  const work = evaluate(group, statement);
  for (let step = work.next(); ; step = work.next()) if (step.done === true) return step.value;
}

describe("sequential work", () => {
  const wallet = aWallet();
  const at = (name) => join(wallet.home, name);
  const run = (verb, words) => wallet.run((context) => verb(context, words), { json: true });
  after(() => rmSync(wallet.home, { recursive: true, force: true }));

  it("uses the challenge number, whose 617 digits have the published sum", () => {
    const digits = Array.from(String(rsa2048), Number);
    assert.deepEqual([digits.length, digits.reduce((sum, digit) => sum + digit)], [617, 2738]);
  });

  it("proves a delay for its input and squarings, and for nothing else", () => {
    const squarings = fc.oneof(
      fc.integer({ min: 1, max: 5000 }),
      fc.constantFrom(255, 256, 2047, 4094),
    );
    const property = fc.property(fc.record({ input: fc.string(), squarings }), (statement) => {
      const result = evaluated(statement);
      const { input, output, proof } = result;
      assert.ok(isValid(group, result));
      const changes = [
        { input: `${input} ` },
        { squarings: result.squarings + 1 },
        { output: output + 1n },
        { proof: proof + 1n },
        { output: rsa2048 - output },
        { proof: rsa2048 - proof },
        { output: 0n, proof: 0n },
      ];
      for (const change of changes) assert.ok(!isValid(group, { ...result, ...change }));
    });
    fc.assert(property, { numRuns: 6 });
  });

  it("verifies a file with a byte-order mark, and refuses a false one", async () => {
    await run(evaluateVdf, { input: "draw", squarings: "3e3", file: at("draw.json") });
    const text = readFileSync(at("draw.json"), "utf8");
    const exitFor = async (changed) => {
      writeFileSync(at("changed.json"), changed);
      return (await run(verifyVdf, at("changed.json"))).exit;
    };
    assert.equal(await exitFor(`\uFEFF${text.replaceAll("\n", "\r\n")}`), 0);
    assert.equal(await exitFor(text.replace("3000", "3001")), 7);
    assert.equal(await exitFor(text.replace(/"randomness": "/, "$&0")), 7);
    assert.equal(await exitFor(text.replace("3000", "-1")), 2);
    for (const words of [
      {},
      { squarings: "0" },
      { squarings: "1e16" },
      { squarings: "5", duration: "1s" },
    ]) {
      assert.equal((await run(evaluateVdf, { input: "draw", ...words })).exit, 2);
    }
  });

  it("opens a locked file, from where an earlier run stopped", async () => {
    for (const content of ["", "a bid\r\n".repeat(20_000)]) {
      const folder = at(String(content.length));
      const [file, lock] = [join(folder, "bid"), join(folder, "bid.timelock")];
      mkdirSync(folder);
      writeFileSync(file, content);
      await run(sealFile, { file, squarings: "5000" });
      assert.match((await run(openFile, { file: lock })).error, /exists/);
      rmSync(file);
      const header = readFileSync(lock).subarray(0, 539);
      const [modulus, base] = [27, 283].map((from) =>
        fromBigEndian(header.subarray(from, from + 256)),
      );
      const value = slowPower(base, { exponent: 1n << 100n, modulus });
      new ProgressFile(`${file}.progress`, header).save({ done: 100, value });
      assert.equal(JSON.parse((await run(openFile, { file: lock })).out).resumedAt, 100);
      assert.deepEqual(
        [readFileSync(file, "utf8"), existsSync(`${file}.progress`)],
        [content, false],
      );
    }
  });

  it("refuses a damaged lock before the work, and another lock's progress", async () => {
    writeFileSync(at("secret"), "secret");
    await run(sealFile, { file: at("secret"), duration: "365d", to: at("lock") });
    const lock = readFileSync(at("lock"));
    for (const damaged of [
      lock.subarray(0, -1),
      lock.subarray(0, 30),
      lock.with(541, lock[541] ^ 1),
    ]) {
      writeFileSync(at("damaged"), damaged);
      assert.match((await run(openFile, { file: at("damaged") })).error, /is damaged/);
    }
    assert.match((await run(openFile, { file: at("secret") })).error, /is not what/);
    new ProgressFile(at("lock.opened.progress"), Uint8Array.of(1)).save({ done: 1, value: 2n });
    assert.match((await run(openFile, { file: at("lock") })).error, /of another lock/);
  });
});
