/**
 * Proves the three organisations' totals from nothing, for `npm run soak -- totals`. With
 * `UPDATE=1` it records the proofs that the other tests verify.
 */
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, it } from "mocha";
import { textFromUnits } from "@pyralog/circuits/totals";
import { recorded, recordedUrl } from "../../../circuits/test/totals/recorded.ts";
import { mergeTotals, proveTotal, type Proved } from "../../src/library/totals.ts";
import { aSnapshot, centsOf } from "./organisations.ts";

const interrupt = ({ done }): void => assert.ok(done < 2, "interrupted");

describe("proving totals", function () {
  this.timeout(0);
  const directory = mkdtempSync(join(tmpdir(), "pyralog-totals-"));
  const made = new Map<string, Uint8Array>();
  const keep = (name: string, { content }: Proved): void => {
    made.set(name, content);
    if (process.env["UPDATE"] === "1") writeFileSync(recordedUrl(name), content);
  };
  const proofOf = (name: string): Uint8Array => made.get(name) ?? recorded(name);

  after(() => rmSync(directory, { recursive: true }));

  it("joins the parts of two machines", async () => {
    const { folder } = await aSnapshot(directory, "alice");
    for (const index of [1, 2]) {
      keep(`alice-part-${index}`, await proveTotal(folder, { part: { index, of: 2 } }));
    }
    const proved = await mergeTotals(["alice-part-2", "alice-part-1"].map(proofOf), { directory });
    assert.equal(proved.sum, textFromUnits(centsOf("alice"), 2));
    keep("alice", proved);
  });

  it("resumes three chunks where it was interrupted", async () => {
    const { folder } = await aSnapshot(directory, "carol");
    await assert.rejects(proveTotal(folder, { progress: interrupt }), /interrupted/);
    const seen: string[] = [];
    const progress = ({ done, total }): void => void seen.push(`${done}/${total}`);
    const proved = await proveTotal(folder, { progress });
    assert.deepEqual(seen, ["2/6", "3/6", "4/6", "5/6", "6/6"]);
    assert.equal(readdirSync(join(folder, "proofs")).length, 1);
    assert.equal(proved.sum, textFromUnits(centsOf("carol"), 2));
    keep("carol", proved);
  });

  it("proves sixteen chunks in as many bytes as two", async () => {
    const proved = await proveTotal((await aSnapshot(directory, "bob")).folder);
    assert.equal(proved.sum, textFromUnits(centsOf("bob"), 2));
    assert.ok(Math.abs(proved.content.length - proofOf("alice").length) < 8);
    keep("bob", proved);
  });

  it("merges three organisations", async () => {
    const proved = await mergeTotals(["alice", "bob", "carol"].map(proofOf), { directory });
    assert.equal(
      proved.sum,
      textFromUnits(centsOf("alice") + centsOf("bob") + centsOf("carol"), 2),
    );
    assert.ok(proved.content.length <= 200_000);
    keep("merged", proved);
  });
});
