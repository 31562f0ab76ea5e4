/** Goods against payment across the first two clusters of a local network: alice buys from bob. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { Etcd3 } from "etcd3";
import { createRpc, fetchBalances } from "@pyralog/sdk/client";
import type { LocalNetwork } from "./a-local-network.ts";

const wallet = fileURLToPath(new URL("../../../wallet-cli/bin/pyralog.js", import.meta.url));
const waitMsMax = 60_000;

export const unit = 10n ** 18n;
export const goods = ["--at", "c0", "if /stock/7 = free put /stock/7 sold"];
const order = ["--at", "c1", "if /order/7 = open put /order/7 paid"];

export class Sale {
  readonly #network: LocalNetwork;
  readonly #clients: readonly Etcd3[];

  constructor(network: LocalNetwork) {
    this.#network = network;
    this.#clients = [0, 1].map(
      (cluster) => new Etcd3({ hosts: `http://${this.endpoint(cluster)}` }),
    );
    for (const [cluster, prefix] of ["/stock/", "/order/"].entries()) {
      this.pyralog("cluster", "grant", "alice", prefix, "--endpoint", this.endpoint(cluster));
    }
  }

  close(): void {
    for (const client of this.#clients) client.close();
  }

  /** Puts the goods on offer and opens the order. */
  async reset(): Promise<void> {
    await this.data(0).put("/stock/7").value("free");
    await this.data(1).put("/order/7").value("open");
  }

  data(cluster: number): Etcd3 {
    return this.#clients[cluster] ?? assert.fail(`no cluster ${cluster}`);
  }

  endpoint(cluster: number): string {
    return this.#network.ready.clusters[cluster]?.nodes[0]?.etcd ?? "";
  }

  pyralog(...args: readonly string[]): void {
    const { status, stderr } = this.#network.pyralog(...args);
    assert.equal(status, 0, stderr);
  }

  async balance(name: string): Promise<bigint> {
    const account = this.#network.ready.accounts.find((one) => one.name === name);
    const address = account?.address ?? assert.fail(`no ${name}`);
    const coins = await fetchBalances(createRpc(this.#network.rpc(0)), address);
    return coins.find(({ denom }) => denom === "apyr")?.amount ?? 0n;
  }

  /** The outcome, and why a cluster said no. */
  async buy(
    steps: readonly string[] = [...goods, ...order],
    { from = "alice", within = 100 } = {},
  ): Promise<string> {
    const options = ["--from", from, "--within", String(within), "--yes", "--json"];
    const pay = ["--pay", "bob", "5pyr"];
    const child = spawn(
      process.execPath,
      [wallet, "--home", this.#network.home, "data", "across", ...options, ...pay, ...steps],
      { stdio: ["ignore", "pipe", "pipe"] },
    );
    const [out, said] = await Promise.all([text(child.stdout), text(child.stderr)]);
    const { outcome, clusters } = JSON.parse(out === "" ? assert.fail(said) : out);
    const reasons = clusters
      .map(({ reason }: { reason: string }) => reason)
      .filter((reason: string) => reason !== "");
    return [outcome, ...reasons].join(" ");
  }

  /** A cluster hears of the outcome a moment after the chain has it. */
  async expectValues(expected: readonly [stock: string, order: string]): Promise<void> {
    const end = performance.now() + waitMsMax;
    for (;;) {
      const found = await Promise.all([
        this.data(0).get("/stock/7"),
        this.data(1).get("/order/7"),
      ]).catch((error: unknown) => [String(error)]);
      if (found.join() === expected.join()) return;
      assert.ok(performance.now() < end, `${found.join()} instead of ${expected.join()}`);
      await sleep(200);
    }
  }

  /** The locks are released, so a plain write is taken. */
  async expectUnchanged(funds: bigint): Promise<void> {
    assert.equal(await this.balance("bob"), funds);
    await this.reset();
    await this.expectValues(["free", "open"]);
  }
}
