import assert from "node:assert/strict";
import { runLeasesSeed } from "#simulator";
import { sized } from "../../../chain/test/sized.ts";

const first = Number(process.env["PYRALOG_SEED"] ?? 0);

describe("leases on simulated shards", () => {
  for (let seed = first; seed < first + sized({ short: 2, long: 40 }); seed++) {
    it(`end on time, with all their keys at one revision, under faults (seed ${seed})`, async () => {
      const { violation, shared } = await runLeasesSeed({ seed, members: seed % 2 === 0 ? 1 : 3 });
      assert.ifError(violation);
      assert.ok(shared > 0);
    });
  }
});
