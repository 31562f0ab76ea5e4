import assert from "node:assert/strict";
import { textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { activeActive, keyOf } from "../a-federation.ts";
import { threeShards } from "../commit/three-shards.ts";
import { addUsers, clientOf } from "./a-client.ts";

describe("a counter that a shard replicates", () => {
  it(
    "is changed through any node, by users who may",
    threeShards(async ({ c0, c2, sites }) => {
      const type = etcd.replicaType.counter;
      await c2.add({ prefix: keyOf("d/"), peers: ["c1"], mode: activeActive, type });
      await addUsers(c0);
      const request = { key: keyOf("d/n"), delta: 1n };
      for (const [at, site] of sites.entries()) {
        const increment = (user) => clientOf(site, { user }).call("/Increment", request);
        await assert.rejects(increment("ann"), { code: "PERMISSION_DENIED" });
        assert.equal(textFromBytes((await increment("root")).value), String(at + 1));
      }
    }),
  );
});
