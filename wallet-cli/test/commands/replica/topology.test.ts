import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { etcd } from "@pyralog/chain/codec";
import { addRequestFrom } from "../../../src/commands/replica/request.ts";
import { loadTopology, type Topology } from "../../../src/commands/replica/topology.ts";

describe("a topology file", () => {
  const directory = mkdtempSync(join(tmpdir(), "pyralog-topology-"));
  after(() => rmSync(directory, { recursive: true }));
  const clusters = {
    eu: { endpoint: "eu:2379", passwordFile: "eu.txt" },
    us: { endpoint: "us:2379", user: "admin" },
  };
  const replica = { prefix: "/a/", mode: "active-passive", home: "us", clusters: ["eu"] };

  function loaded(json: object, write = (text: string): string | Buffer => text): Topology {
    const file = join(directory, "topology.json");
    writeFileSync(file, write(JSON.stringify(json, undefined, 2)));
    return loadTopology(file, {
      place: { endpoint: undefined, user: "root" },
      local: new Map([["c2", "127.0.0.1:2399"]]),
    });
  }

  it("adds a prefix at its home first, and tells each cluster of all the others", () => {
    const { steps, places } = loaded({
      clusters,
      replicas: [{ ...replica, remote: ["c2"], quota: "2MiB" }],
    });
    const { activePassive, remote } = etcd.replicaMode;
    assert.deepEqual(
      steps.map(({ cluster, request }) => [
        cluster,
        request.mode,
        request.peers,
        request.quotaBytes,
      ]),
      [
        ["us", activePassive, ["eu", "c2"], 2 ** 21],
        ["eu", activePassive, ["us", "c2"], 2 ** 21],
        ["c2", remote, ["us", "eu"], 2 ** 21],
      ],
    );
    assert.deepEqual(
      [...places.values()].map(({ user }) => user),
      ["root", "admin", "root"],
    );
    assert.equal(places.get("eu")?.passwordFile, join(directory, "eu.txt"));
    assert.equal(places.get("c2")?.endpoint, "127.0.0.1:2399");
  });

  it("reads the same with a byte-order mark, Windows line ends, or in UTF-16", () => {
    const json = { clusters, replicas: [replica] };
    assert.deepEqual(
      loaded(json, (text) => `\uFEFF${text.replaceAll("\n", "\r\n")}`),
      loaded(json),
    );
    assert.deepEqual(
      loaded(json, (text) => Buffer.from(`\uFEFF${text}`, "utf16le")),
      loaded(json),
    );
  });

  const mistakes: readonly (readonly [object, RegExp])[] = [
    [{ homes: "eu" }, /replicas\[0\]: unknown field "homes"/],
    [{ home: undefined }, /needs a home/],
    [{ clusters: [] }, /at least two/],
    [{ clusters: "eu" }, /lists of names/],
    [{ clusters: ["asia"] }, /"asia" is not listed in clusters/],
    [{ mode: "both" }, /replicas\[0\]: "both" is no mode/],
    [{ mode: "active-active" }, /has no home/],
    [{ type: "counter" }, /needs the mode active-active/],
    [{ mode: "remote", remote: ["c2"] }, /active-passive only/],
    [{ remote: ["eu"] }, /cannot also be/],
    [{ quota: 5 }, /quota must be a text/],
    [{ prefix: "" }, /prefix is empty/],
  ];
  for (const [change, message] of mistakes) {
    it(`is refused with ${message.source}`, () => {
      assert.throws(() => loaded({ clusters, replicas: [{ ...replica, ...change }] }), {
        code: "USAGE",
        message,
      });
    });
  }

  it("is refused if two prefixes of a cluster overlap, or a cluster has no endpoint", () => {
    assert.throws(
      () => loaded({ clusters, replicas: [replica, { ...replica, prefix: "/a/b/" }] }),
      /overlap in us/,
    );
    assert.throws(
      () => loaded({ clusters: { eu: {} }, replicas: [] }),
      /clusters.eu needs an endpoint/,
    );
  });
});

describe("the limits of a replica", () => {
  const words = { prefix: "/a/", mode: "active-active" };

  it("are read with their units", () => {
    const { quotaBytes, skewMsMax, evictAfterMs } = addRequestFrom({
      ...words,
      quota: "1.5GB",
      maxSkew: "500ms",
      evictAfter: "7d",
    });
    assert.deepEqual([quotaBytes, skewMsMax, evictAfterMs], [1.5e9, 500, 7 * 86_400_000]);
  });

  it("are refused without a known unit, at zero, or beyond a safe integer", () => {
    for (const wrong of [
      { maxSkew: "5" },
      { maxSkew: "0s" },
      { quota: "5 apples" },
      { quota: "-1" },
      { quota: "999999999TB" },
    ]) {
      assert.throws(() => addRequestFrom({ ...words, ...wrong }), { code: "USAGE" });
    }
  });
});
