import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { bytesFromText, defined } from "@pyralog/chain/base";
import { keysPerStep } from "#cluster/mvcc";
import { aboutWire } from "../../../src/federation/replication/messages.ts";
import { readBatch } from "../../../src/federation/replication/read-batch.ts";
import { activeActive, federated, prefix, puts } from "./a-federation.ts";

describe("a batch", () => {
  it(
    "is complete at its prefix's last change, without a scan of the later log",
    federated(async ({ c0, share }) => {
      await share([activeActive, activeActive]);
      await c0.add({ prefix: bytesFromText("/q/"), peers: ["c1"], mode: activeActive });
      const { log, routes } = c0.backend.machine.replicas;
      const from = { position: log.position, passed: 0 };
      await c0.put("k=1");
      const others = Array.from({ length: 2 * keysPerStep }, (_, index) => `/q/${index}=1`);
      await c0.txn({ success: puts(...others) });
      const replica = defined(routes.get(prefix), "the prefix is shared");
      assert.equal(log.position, replica.logged + 1);
      const peer = { ...aboutWire.empty(), actor: 1 };
      const step = readBatch({ log, replica, from, peer }).next();
      assert.ok(step.done === true);
      const { transactions, isComplete, cursor } = step.value.batch;
      assert.deepEqual([transactions.length, isComplete, cursor], [1, true, log.position]);
    }),
  );
});
