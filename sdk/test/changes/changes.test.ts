import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { bytesFromText, emptyBytes } from "@pyralog/chain/base";
import type { Message } from "@pyralog/chain/codec";
import { upgradeWires } from "@pyralog/chain/modules";
import { govWires } from "@pyralog/governance/gov";
import { membershipWires } from "@pyralog/governance/membership";
import { mintWires } from "@pyralog/governance/mint";
import { slashingWires } from "@pyralog/governance/slashing";
import { changeWords } from "#changes";
import { displayFromAmount } from "#text";
import * as auth from "../../../chain/src/modules/auth/state-keys.ts";
import * as consensus from "../../../chain/src/modules/consensus/state-keys.ts";
import * as across from "../../../chain/src/modules/cross-cluster/state-keys.ts";
import { planKey } from "../../../chain/src/modules/upgrade/state-keys.ts";
import * as compute from "../../../circuits/src/compute/state-keys.ts";
import * as proofKeys from "../../../circuits/src/proof-keys/state-keys.ts";
import * as rollup from "../../../circuits/src/rollup/state-keys.ts";
import * as shielded from "../../../circuits/src/shielded/state-keys.ts";
import { keylessKey } from "../../../contracts/src/state-keys.ts";
import * as bank from "../../../governance/src/bank/state-keys.ts";
import * as checkpoints from "../../../governance/src/checkpoints/state-keys.ts";
import * as distribution from "../../../governance/src/distribution/state-keys.ts";
import * as gov from "../../../governance/src/gov/state-keys.ts";
import * as membership from "../../../governance/src/membership/state-keys.ts";
import * as slashing from "../../../governance/src/slashing/state-keys.ts";
import * as staking from "../../../governance/src/staking/state-keys.ts";

const units = [{ base: "apyr", display: "pyr", exponent: 18 }];
const speaker = { prefix: "pyr", amount: (coin) => displayFromAmount(coin, units) };

function linesOf(whole: Uint8Array, after: Uint8Array): string[] {
  const slash = whole.indexOf(0x2f);
  const module = new TextDecoder().decode(whole.subarray(0, slash));
  const before = emptyBytes;
  const lines = changeWords([{ module, key: whole.subarray(slash + 1), before, after }], speaker);
  return lines.map((line) => `${line.what} | ${line.before} | ${line.after}`);
}

function encoded<Value>(wire: Message<Value>, fields: Partial<Value>): Uint8Array {
  return wire.encode({ ...wire.empty(), ...fields });
}

describe("a proposal's changes in words", () => {
  it("show coins, durations, fractions and names, and only for what changes", () => {
    const minDeposit = [{ denom: "apyr", amount: "2500000000000000000" }];
    const rules = { minDeposit, votingPeriod: { seconds: 259_200n, nanos: 0 }, quorum: "0.33425" };
    assert.deepEqual(
      [
        ...linesOf(gov.paramsKey, encoded(govWires.paramsWire, rules)),
        ...linesOf(
          bytesFromText("mint/\u0001"),
          encoded(mintWires.paramsWire, {
            goalBonded: "6".padEnd(18, "0"),
          }),
        ),
        ...linesOf(
          slashing.paramsKey,
          encoded(slashingWires.paramsWire, {
            slashFractionDowntime: bytesFromText("100000000000000"),
          }),
        ),
        ...linesOf(membership.paramsKey, encoded(membershipWires.paramsWire, { admission: 2 })),
      ].map((line) => line.replace("| none |", "→")),
      [
        "Governance: min deposit → 2.5 PYR",
        "Governance: voting period → 3 days",
        "Governance: quorum → 33.425%",
        "Minting: goal bonded → 60%",
        "Slashing: slash fraction downtime → 0.01%",
        "Membership: admission → admitted",
      ],
    );
  });

  it("show a new record, without the control characters of its text", () => {
    const plan = upgradeWires.planWire.encode({ name: "a\u202eb", height: 12_000n, info: "" });
    assert.deepEqual(linesOf(planKey, plan), [
      "Planned upgrade: name | none | a?b",
      "Planned upgrade: height | none | 12,000",
    ]);
  });

  it("know where each module keeps its parameters", () => {
    const modules = [auth, consensus, across, compute, proofKeys, rollup, shielded, bank];
    const more = [checkpoints, distribution, gov, membership, slashing, staking];
    for (const key of [keylessKey, ...[...modules, ...more].map((each) => each.paramsKey)]) {
      assert.doesNotMatch(linesOf(key, emptyBytes).join(), /Bookkeeping/);
    }
  });

  it("count unknown state, and fail on no bytes", () => {
    assert.deepEqual(linesOf(bytesFromText("later/x"), Uint8Array.of(1)), [
      "Bookkeeping of the module later | 1 record | updated",
    ]);
    const keys = [gov.paramsKey, planKey, distribution.poolKey, consensus.paramsKey];
    fc.assert(
      fc.property(fc.constantFrom(...keys), fc.uint8Array(), (key, value) => {
        linesOf(key, value);
      }),
    );
  });
});
