import assert from "node:assert/strict";
import { bytesFromText } from "@pyralog/chain/base";
import { describe, it } from "mocha";
import { overlaps } from "#cluster/external-etcd";
import { rangeOfPrefix } from "#cluster/replicas";
import { checksOf } from "../../../src/api/etcd/proxy/checks.ts";
import { electionMethods } from "../../../src/api/etcd/services/election.ts";
import { lockMethods } from "../../../src/api/etcd/services/lock.ts";

describe("the data port in front of an external etcd", () => {
  const member = {
    readBarrier: () => Promise.resolve(),
    isShared: (range) => overlaps(range, rangeOfPrefix("/stock/")),
  };
  const methods = { ...lockMethods({}), ...electionMethods({}) };

  async function check(path, text) {
    const key = bytesFromText(text);
    const wire = methods[path].wires.request;
    const leader = { name: bytesFromText("/other"), key, rev: 1n, lease: 0n };
    const request = wire.encode({ ...wire.empty(), name: key, key, leader });
    return await checksOf({ member })[path]?.(request, {});
  }

  const elections = ["Campaign", "Proclaim", "Resign"].map(
    (one) => `/v3electionpb.Election/${one}`,
  );
  for (const path of ["/v3lockpb.Lock/Lock", "/v3lockpb.Lock/Unlock", ...elections]) {
    it(`lets ${path} write only keys that are not shared`, async () => {
      await assert.rejects(check(path, "/stock/7"), { code: "ENGINE_UNSUPPORTED" });
      assert.equal(await check(path, "/mutex/7"), undefined);
    });
  }
});
