import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { FinalHeaders } from "../../../src/consensus/pow/final-headers.ts";
import { aChain, aMinedBlock, origin } from "./mining.ts";

const ours = aChain(origin, { length: 10 });
const harder = (parent) => aMinedBlock(parent, { target: parent.nextTarget / 4n });

function workOfRival(blocks) {
  const final = new FinalHeaders();
  for (const { header } of ours) final.add(header);
  const headers = blocks.map(({ header }) => header);
  return final.rival(headers, { root: ours.at(-1).tip, retargetBlocks: 8 }).work;
}

describe("a chain that forks below finality", () => {
  it("counts with its retargets", () => {
    for (const fork of [2, 7]) {
      const theirs = aChain(ours[fork].tip, { length: 15, afterMs: 500 });
      assert.notEqual(theirs.at(-1).header.target, theirs[0].header.target);
      assert.equal(workOfRival(theirs), theirs.at(-1).tip.work);
    }
  });

  it("counts no harder target out of turn, with which a few lucky hashes would stop a node", () => {
    const second = aMinedBlock(ours[2].tip, { afterMs: 500 });
    assert.equal(workOfRival([harder(ours[7].tip)]), ours[7].tip.work);
    assert.equal(workOfRival([second, harder(second.tip)]), second.tip.work);
  });
});
