/** One cluster of three machines, as `npm start -- --nodes 3` runs it, through npm's etcd3. */
import assert from "node:assert/strict";
import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { Etcd3, type IOptions } from "etcd3";
import { after, before, describe, it } from "mocha";
import { etcd as api } from "@pyralog/chain/codec";
import { framed } from "@pyralog/grpc";
import { aHome, removeHome, startLocalNetwork, type LocalNetwork } from "../e2e/a-local-network.ts";
import { itServesKeys, itServesUsers } from "../e2e/etcd3-cases.ts";
import { endOf, RawGrpc } from "../e2e/raw-grpc.ts";

const pyralogd = fileURLToPath(new URL("../../../node/bin/pyralogd.js", import.meta.url));
const waitMsMax = 90_000;

function run(...args: readonly string[]): SpawnSyncReturns<string> {
  return spawnSync(process.execPath, [pyralogd, ...args], { encoding: "utf8" });
}

/** Writes one key after another, each until some machine has acknowledged it. */
class Writer {
  readonly acknowledged: string[] = [];
  readonly #clients: readonly Etcd3[];
  #isOver = false;
  #running: Promise<void> = Promise.resolve();

  constructor(clients: readonly Etcd3[]) {
    this.#clients = clients;
  }

  start(): void {
    this.#running = this.#write();
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#running;
  }

  /** Resolves when so many more are written. */
  async goesOn(count: number): Promise<void> {
    const wanted = this.acknowledged.length + count;
    const end = performance.now() + waitMsMax;
    while (this.acknowledged.length < wanted) {
      assert.ok(performance.now() < end, `no write for long after ${this.acknowledged.length}`);
      await sleep(20);
    }
  }

  async #write(): Promise<void> {
    for (let turn = 0; !this.#isOver; turn++) {
      const key = `written/${this.acknowledged.length}`;
      try {
        await this.#clients[turn % this.#clients.length]?.put(key).value(key);
        this.acknowledged.push(key);
      } catch {
        // This machine is down: the next one is asked.
      }
      await sleep(10);
    }
  }
}

describe("a cluster of three machines", () => {
  let network: LocalNetwork;
  let home = "";
  let clients: readonly Etcd3[] = [];
  const further: Etcd3[] = [];

  before(async () => {
    home = aHome();
    network = await startLocalNetwork({
      home,
      clusters: 1,
      args: ["--nodes=3"],
      isCacheTiny: true,
    });
    const nodes = network.ready.clusters.flatMap((cluster) => cluster.nodes);
    assert.deepEqual(
      nodes.map(({ name }) => name),
      ["c0n0", "c0n1", "c0n2"],
    );
    clients = nodes.map(({ etcd }) => new Etcd3({ hosts: `http://${etcd}` }));
  });

  after(async () => {
    for (const client of [...clients, ...further]) client.close();
    await network.stop();
    removeHome(home);
  });

  const testnet = (...args: readonly string[]): void => {
    const { status, stderr } = network.testnet(...args);
    assert.equal(status, 0, stderr);
  };

  const clientOf = (index: number): Etcd3 => clients[index] ?? assert.fail(`no node ${index}`);

  /** Each at the next machine, so that the leader and its followers are asked. */
  function connect(options: Partial<IOptions> = {}): Etcd3 {
    const address = network.ready.clusters[0]?.nodes[further.length % 3]?.etcd ?? "";
    const made = new Etcd3({ hosts: `http://${address}`, ...options });
    further.push(made);
    return made;
  }

  itServesKeys(connect);
  itServesUsers(connect);

  it("takes a bulk stream at any machine, and what is sent again once", async () => {
    const each = 300;
    for (const [index, { etcd }] of (network.ready.clusters[0]?.nodes ?? []).entries()) {
      const grpc = new RawGrpc(`http://${etcd}`);
      const stream = grpc.open("/pyralog.cluster.v1.Bulk/Ingest");
      const ended = endOf(stream);
      const sequences = Array.from({ length: (index + 1) * each }, (_, at) => BigInt(at + 1));
      for (const sequence of sequences) {
        // Now and then as much as a request may be, which takes another way between machines.
        const value = new Uint8Array(sequence % 200n === 0n ? 70_000 : 100);
        const keys = Array.from({ length: 20 }, (_, put) => Buffer.from(`bulk/${put}`));
        const puts = keys.map((key) => ({ key, value, lease: 0n }));
        stream.write(framed(api.bulkBatchWire.encode({ client: 1n, sequence, puts })));
      }
      stream.end();
      const { status, message, messages } = await ended;
      grpc.close();
      assert.equal(status, 0, message);
      assert.deepEqual(
        messages.map((bytes) => api.bulkReceiptWire.decode(bytes).sequence),
        sequences,
      );
    }
    for (const client of clients) {
      const { kvs } = await client.getAll().prefix("bulk/").exec();
      assert.deepEqual(
        kvs.map(({ version }) => Number(version)),
        Array.from({ length: 20 }, () => 3 * each),
      );
    }
  });

  it("answers later through a machine whose links lag, until they are healed", async () => {
    const lagMs = 200;
    // A write goes to another machine and back, whoever leads.
    const isLate = async (): Promise<boolean> => {
      const begunMs = performance.now();
      await clientOf(2).put("late").value("yes");
      return performance.now() - begunMs >= 1.9 * lagMs;
    };
    testnet("lag", "c0n2", `${lagMs}ms`);
    await until(isLate, "the lag does not begin");
    for (let write = 0; write < 2; write++) assert.ok(await isLate());
    testnet("heal");
    await until(async () => !(await isLate()), "the lag does not end");
  });

  it("loses no write while its machines are restarted one after the other", async () => {
    const writer = new Writer(clients);
    writer.start();
    for (const name of ["c0n0", "c0n1", "c0n2"]) {
      await writer.goesOn(20);
      testnet("restart", name);
      await writer.goesOn(20);
      const index = Number(name.slice(3));
      await answers(clientOf(index));
    }
    await writer.stop();
    for (const client of clients) {
      const found = new Set(await client.getAll().prefix("written/").keys());
      const missing = writer.acknowledged.filter((key) => !found.has(key));
      assert.deepEqual(missing, []);
    }
  });

  it("goes on without a machine that is cut off, and takes it back", async () => {
    testnet("partition", "c0n0", "|", "c0n1,c0n2");
    const writer = new Writer(clients.slice(1));
    writer.start();
    await writer.goesOn(20);
    await writer.stop();
    const inTime = { deadline: Date.now() + 2_000 };
    await assert.rejects(clientOf(0).put("cut").value("off").options(inTime).exec());
    testnet("heal");
    await answers(clientOf(0));
    assert.equal(await clientOf(0).get("written/19"), "written/19");
  });

  it("takes one more machine in while writes go on", async () => {
    const writer = new Writer(clients);
    writer.start();
    testnet("add-node", "c0");
    await writer.goesOn(1);
    await writer.stop();
    const address = network.ready.clusters[0]?.nodes[0]?.etcd ?? "";
    const where = ["--home", join(home, "c0n0"), "--endpoint", address];
    const listed = run("cluster", "member", "list", "--json", ...where);
    const { members } = JSON.parse(listed.stdout);
    assert.deepEqual(
      members
        .map((member: { name: string; isLearner: boolean }) => [member.name, member.isLearner])
        .toSorted(),
      ["c0n0", "c0n1", "c0n2", "c0n3"].map((name) => [name, false]),
    );
  });

  it("lets an operator remove a machine, add it as a learner, and promote it", async () => {
    const address = network.ready.clusters[0]?.nodes[0]?.etcd ?? "";
    const member = (...args: readonly string[]): SpawnSyncReturns<string> =>
      network.pyralogd(0, "cluster", "member", ...args, "--endpoint", address);
    const learners = async (): Promise<readonly boolean[]> => {
      await answers(clientOf(0));
      const { members } = await clientOf(0).cluster.memberList({});
      return members.map(({ isLearner }) => isLearner).toSorted((one, other) => +one - +other);
    };
    const [, peer = "", nodeId = ""] =
      /c0n3 .* tcp:\/\/((\w+)@\S+)/.exec(member("list").stdout) ?? [];
    testnet("kill", "c0n3");
    await answers(clientOf(0));
    assert.equal(member("remove", "c0n3").stdout, "c0n3 is no member any more\n");
    assert.deepEqual(await learners(), [false, false, false]);
    rmSync(join(home, "c0n3/data/cluster"), { recursive: true });
    assert.match(member("add", peer).stdout, /may join.*\n\[cluster\]\njoin = true\nmembers = /);
    assert.deepEqual(await learners(), [false, false, false, true]);
    testnet("restart", "c0n3");
    const promoted = `${nodeId} votes from now on\n`;
    await until(() => member("promote", nodeId).stdout === promoted, "it does not catch up");
    assert.deepEqual(await learners(), [false, false, false, false]);
  });
});

async function until(isSo: () => boolean | Promise<boolean>, failure: string): Promise<void> {
  const end = performance.now() + waitMsMax;
  while (!(await isSo())) {
    assert.ok(performance.now() < end, failure);
    await sleep(200);
  }
}

/** Resolves when the machine answers for the whole cluster again. */
async function answers(client: Etcd3): Promise<void> {
  const end = performance.now() + waitMsMax;
  for (;;) {
    try {
      await client.get("written/0");
      return;
    } catch (error) {
      if (performance.now() > end) throw error;
      await sleep(100);
    }
  }
}
