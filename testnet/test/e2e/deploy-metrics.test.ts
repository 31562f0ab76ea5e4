import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, it } from "mocha";
import { etcd } from "@pyralog/chain/codec";
import { backupMetrics } from "@pyralog/node/backup";
import { damageMetrics } from "@pyralog/node/cluster/drivers";
import { featureMetrics } from "@pyralog/node/cluster/machine";
import { ownRelease } from "@pyralog/node/config";
import { anchorMetrics } from "@pyralog/node/federation/anchors";
import {
  replicationMetrics,
  shardCommitMetrics,
  shardMoveMetrics,
} from "@pyralog/node/federation/replication";
import { certificateMetrics } from "../../../node/src/runtime/metrics/certificate-metrics.ts";
import { createMetrics } from "../../../node/src/runtime/metrics/metrics.ts";
import { aDataPort } from "./a-data-port.ts";

/** Labels and PromQL's own words, as far as they have an underscore. */
const notMetrics = /^(?:chain_id|grpc_method|histogram_quantile|label_values|max_over_time)$/;

function read(path: string): string {
  return readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");
}

describe("the metrics port", () => {
  it("names the release", async () => {
    const metrics = createMetrics({ namespace: "cometbft", chainId: "test-1" });
    const text = await metrics.text();
    metrics.stop();
    const { version, commit, modified } = ownRelease();
    const labels = `version="${version}",commit="${commit}",modified="${modified}"`;
    assert.ok(text.includes(`pyralog_build_info{${labels}`), text);
  });
});

describe("the alert rules and the dashboard", () => {
  it("link every alert to a section of the manual", () => {
    const rules = read("deploy/prometheus/alerts.yml").split("- alert: ").slice(1);
    assert.ok(rules.length > 20);
    for (const rule of rules) {
      const [, page, anchor] = /runbook_url: (docs\/\S+\.md)#(\S+)/.exec(rule) ?? assert.fail(rule);
      const anchors = Array.from(read(page).matchAll(/^#+ (.*)$/gm), ([, heading]) =>
        heading
          .toLowerCase()
          .replaceAll(/[^\w -]/g, "")
          .replaceAll(" ", "-"),
      );
      assert.ok(anchors.includes(anchor), `${page} has no section #${anchor}`);
    }
  });

  it("name only metrics that a node serves", async () => {
    const chain = createMetrics({ namespace: "cometbft", chainId: "test-1" });
    const port = await aDataPort();
    const data = await (await fetch(`http://127.0.0.1:${port.port}/metrics`)).text();
    const { features } = port.backend.machine;
    chain.relay(
      replicationMetrics([]) +
        shardMoveMetrics(port.backend.machine) +
        shardCommitMetrics(0) +
        damageMetrics({ isFound: false }) +
        certificateMetrics({})() +
        backupMetrics(undefined) +
        anchorMetrics([etcd.historyAnchoringWire.empty()]) +
        featureMetrics(features),
    );
    const types = [...`${await chain.text()}\n${data}`.matchAll(/^# TYPE (\w+) (\w+)$/gm)];
    chain.stop();
    await port.stop();
    const served = new Set(
      types.flatMap(([, name = "", type]) =>
        type === "histogram" ? ["bucket", "sum", "count"].map((end) => `${name}_${end}`) : [name],
      ),
    );
    for (const file of ["prometheus/alerts.yml", "grafana/pyralog.json"]) {
      const names = (read(`deploy/${file}`).match(/(?<=\b(?:expr|query)"?: ).*/g) ?? [])
        .flatMap((expression) => expression.match(/\b[a-z][a-z0-9]*(?:_[a-z0-9]+)+/g) ?? [])
        .filter((name) => !notMetrics.test(name));
      assert.ok(names.length > 15, file);
      assert.deepEqual(
        names.filter((name) => !served.has(name)),
        [],
      );
    }
  });
});
