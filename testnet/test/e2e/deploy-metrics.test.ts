import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, it } from "mocha";
import { createMetrics } from "../../../node/src/runtime/metrics/metrics.ts";
import { aDataPort } from "./a-data-port.ts";

/** Labels and PromQL's own words, as far as they have an underscore. */
const notMetrics = /^(?:grpc_method|histogram_quantile|label_values|max_over_time)$/;

describe("the alert rules and the dashboard", () => {
  it("name only metrics that a node serves", async () => {
    const chain = createMetrics({ namespace: "cometbft", chainId: "test-1" });
    const port = await aDataPort();
    const data = await (await fetch(`http://127.0.0.1:${port.port}/metrics`)).text();
    const types = [...`${await chain.text()}\n${data}`.matchAll(/^# TYPE (\w+) (\w+)$/gm)];
    chain.stop();
    await port.stop();
    const served = new Set(
      types.flatMap(([, name = "", type]) =>
        type === "histogram" ? ["bucket", "sum", "count"].map((end) => `${name}_${end}`) : [name],
      ),
    );
    for (const file of ["prometheus/alerts.yml", "grafana/pyralog.json"]) {
      const text = readFileSync(new URL(`../../../deploy/${file}`, import.meta.url), "utf8");
      const names = (text.match(/(?<=\b(?:expr|query)"?: ).*/g) ?? [])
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
