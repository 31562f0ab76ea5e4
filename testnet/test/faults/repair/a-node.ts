/** One `pyralogd` on ports of its own, with its CometBFT if it has one, run as an operator does. */
import assert from "node:assert/strict";
import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { homePaths } from "@pyralog/node/config";
import { createRpc, fetchStatus } from "@pyralog/sdk/client";
import { portOf } from "../../e2e/port-of.ts";
import { pyralogd } from "../released-home.ts";

async function until(what, attempt) {
  for (const end = performance.now() + 120_000; performance.now() < end; await sleep(100)) {
    const result = await Promise.try(attempt).catch(() => undefined);
    if ((result ?? false) !== false) return result;
  }
  return assert.fail(`waited in vain for ${what()}`);
}

export class ANode {
  home;
  paths;
  rpc;
  log = "";
  readonly #port;
  readonly #cometbft;
  readonly #children: ChildProcess[] = [];

  /** `cometbft` is the path of that program, for a node that it drives. */
  constructor({ home, index, cometbft }) {
    this.home = home;
    this.paths = homePaths(home);
    this.#port = portOf(10 * index);
    this.#cometbft = cometbft;
    this.rpc = createRpc(this.url);
  }

  #address(offset) {
    return `127.0.0.1:${this.#port + offset}`;
  }

  get url() {
    return `http://${this.#address(1)}`;
  }

  get cluster() {
    return `http://${this.#address(2)}`;
  }

  get ethereum() {
    return `http://${this.#address(6)}`;
  }

  get rest() {
    return `http://${this.#address(7)}`;
  }

  get peer() {
    return `${this.ok("show-node-id").trim()}@${this.#address(0)}`;
  }

  init(...flags) {
    const listeners = ["p2p.laddr", "rpc.laddr", "cluster.laddr", "cluster.peer_laddr"];
    listeners.push("instrumentation.prometheus_listen_addr", "chain.abci_laddr");
    listeners.push("ethereum.laddr", "rest.laddr");
    this.ok(
      "init",
      ...listeners.map((key, offset) => `--${key}=tcp://${this.#address(offset)}`),
      ...["grpc", "explorer", "federation"].map((name) => `--${name}.laddr=`),
      "--consensus.timeout_commit=200ms",
      ...(this.#cometbft === undefined ? [] : ["--chain.engine=cometbft"]),
      ...flags,
    );
    if (this.#cometbft !== undefined) this.ok("cometbft", "configure");
  }

  editGenesis(edit) {
    const genesis = JSON.parse(readFileSync(this.paths.genesis, "utf8"));
    edit(genesis);
    writeFileSync(this.paths.genesis, JSON.stringify(genesis));
  }

  run(...words) {
    const all = [pyralogd, ...words, "--home", this.home];
    return spawnSync(process.execPath, all, { encoding: "utf8" });
  }

  ok(...words) {
    const { status, stdout, stderr } = this.run(...words);
    assert.equal(status, 0, stderr);
    return stdout;
  }

  start(...flags) {
    this.log = "";
    this.#spawn(process.execPath, [pyralogd, "start", "--home", this.home, ...flags]);
    if (this.#cometbft !== undefined) this.startCometbft();
  }

  startCometbft() {
    this.#spawn(this.#cometbft, ["start", "--home", `${this.home}/cometbft`]);
  }

  #spawn(program, words) {
    const child = spawn(program, words);
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (text) => (this.log += text));
    }
    this.#children.push(child);
  }

  async stop() {
    for (const child of this.#children.splice(0).toReversed()) {
      if (child.exitCode === null && child.kill("SIGTERM")) await once(child, "exit");
    }
  }

  async height() {
    return (await fetchStatus(this.rpc)).height;
  }

  reach(height) {
    const what = () => `height ${height}:\n${this.log.slice(-3000)}`;
    return until(what, async () => (await this.height()) >= height);
  }

  until(attempt) {
    return until(() => `a condition:\n${this.log.slice(-3000)}`, attempt);
  }

  says(pattern) {
    return until(
      () => `${pattern}:\n${this.log.slice(-3000)}`,
      () => pattern.exec(this.log),
    );
  }

  /** Calls the cluster's JSON gateway until it answers. */
  kv(path, body) {
    return until(
      () => `${path}:\n${this.log.slice(-3000)}`,
      async () => {
        const init = { method: "POST", body: JSON.stringify(body) };
        const answer = await fetch(`${this.cluster}/v3/kv/${path}`, init);
        return answer.ok && answer.json();
      },
    );
  }

  async metrics() {
    return (await fetch(`http://${this.#address(4)}/metrics`)).text();
  }
}
