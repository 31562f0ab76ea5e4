import assert from "node:assert/strict";
import { Hardfork } from "@ethereumjs/common";
import { it } from "mocha";
import { crypto, finishLater } from "@pyralog/testnet/kit";
import { keepersOf } from "../../node/src/validator/app/keepers.ts";
import { Machine } from "../src/evm/machine.ts";
import { createRules } from "../src/evm/rules.ts";
import { faultOf, readCases } from "./state-tests.ts";
import { describeWithVectors, listVectors } from "../../chain/test/vectors.ts";

const blobs = "blobs are no part of this chain";
const storageAlone =
  "begins with an account that stores something and has neither code nor a sequence: here only " +
  "code that runs stores anything, and an account that ran code has a sequence";
const leftOut = new Map([
  ["blobhashListBounds3", blobs],
  ["blobhashListBounds4", blobs],
  ["blobhashListBounds6", blobs],
  ["opcodeBlobhBounds", blobs],
  ["RevertInCreateInInitCreate2Paris", storageAlone],
  ["dynamicAccountOverwriteEmpty_Paris", storageAlone],
  ["InitCollisionParis", storageAlone],
]);

describeWithVectors("Ethereum's state tests (ethereum/tests) on this chain's accounts", () => {
  const rules = createRules({ chainId: 1n, crypto, hardfork: Hardfork.Cancun });
  // Production's machine, with its precompiles and its CPU meter, at the fork of the vectors.
  const { natives } = keepersOf({
    moduleNames: () => [],
    isBlocked: () => false,
    crypto,
  }).contracts;
  const machine = finishLater(Machine.create(rules, { natives, pricing: "metered" }));
  const files = listVectors("ethereum-state").filter((name) => name.endsWith(".json"));

  for (const file of files) {
    it(`leaves the accounts of ${file} as Ethereum does`, async () => {
      const faults: string[] = [];
      for (const one of readCases(file)) {
        if (leftOut.has(one.name)) continue;
        const fault = await faultOf(one, { machine: await machine, rules });
        if (fault !== undefined) faults.push(fault);
      }
      assert.deepEqual(faults, []);
    });
  }

  it("leaves out nothing that is not there", () => {
    const names = new Set(files.flatMap(readCases).map(({ name }) => name));
    assert.deepEqual(
      [...leftOut.keys()].filter((name) => !names.has(name)),
      [],
    );
  });
});
