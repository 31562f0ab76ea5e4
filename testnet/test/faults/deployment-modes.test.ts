/** Runs the `sh` blocks of the guide to the three modes as they are written, under a writer. */
// Long form only. Its short form: judge/replication.test.ts.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ChainError } from "@pyralog/chain/base";
import { connectData, type DataClient } from "../../../sdk/src/library/data.ts";
import { portOf } from "../e2e/port-of.ts";
import { Shell } from "./a-shell.ts";

const guide = readFileSync(
  new URL("../../../docs/guides/operators/deployment-modes.md", import.meta.url),
  "utf8",
);

/** A node that runs is killed before it is started again, which is harder than the guide's Ctrl-C. */
async function follow(
  heading: string,
  roles: Readonly<Record<string, readonly Shell[]>>,
): Promise<void> {
  const section = guide.split(/^## /m).find((text) => text.startsWith(`${heading}\n`)) ?? "";
  const blocks = [...section.matchAll(/^```sh\n# ([^,\n]+)(, in a terminal.*)?\n([^]*?)^```/gm)];
  assert.ok(blocks.length > 0 && blocks.length === section.split("```sh").length - 1, heading);
  for (const [, role = "", terminal, script = ""] of blocks) {
    for (const shell of roles[role] ?? assert.fail(`nobody is ${role}`)) {
      if (terminal === undefined) {
        await shell.run(script);
        continue;
      }
      await shell.stop();
      shell.start(script);
    }
  }
}

/** Writes new keys until it is stopped, and remembers those that were acknowledged. */
class Writer {
  readonly acknowledged: string[] = [];
  readonly #done: Promise<void>;
  #isStopped = false;

  constructor(client: DataClient, name: string) {
    this.#done = this.#write(client, name).finally(() => client.close());
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#done;
  }

  async #write(client: DataClient, name: string): Promise<void> {
    for (let index = 0; !this.#isStopped; index++, await sleep(50)) {
      const key = `/orders/${name}/${index}`;
      try {
        await client.put(key, key);
        this.acknowledged.push(key);
      } catch (error) {
        if (!(error instanceof ChainError)) throw error;
      }
    }
  }
}

describe("the guide from one cluster to a network", function () {
  this.timeout(400_000);
  const root = mkdtempSync(join(tmpdir(), "pyralog-modes-"));
  const shells: Shell[] = [];
  const writers: Writer[] = [];

  after(async () => {
    for (const running of [...writers, ...shells]) await running.stop();
    rmSync(root, { recursive: true, force: true });
  });

  it("loses no acknowledged write on the way", async () => {
    const [eu, us] = ["eu", "us"].map(
      (name, index) => new Shell(join(root, name), portOf(0) + 10 * index),
    );
    assert.ok(eu !== undefined && us !== undefined);
    shells.push(eu, us);
    const [EU, US] = [`127.0.0.1:${eu.dataPort}`, `127.0.0.1:${us.dataPort}`];
    Object.assign(eu.environment, { NAME: "eu", EU, US, SHARED: join(root, "shared") });
    Object.assign(us.environment, { NAME: "us", EU, US, SHARED: join(root, "shared") });
    const roles = { eu: [eu], us: [us], both: [eu, us] };
    const moreWrites = async (): Promise<void> => {
      const counts = writers.map(({ acknowledged }) => acknowledged.length);
      const haveGrown = (): boolean =>
        writers.every((one, at) => one.acknowledged.length > (counts[at] ?? 0) + 5);
      await eu.until("more writes", () => Promise.resolve(haveGrown()));
    };

    await follow("Single", roles);
    await eu.run("test ! -e node/config/genesis.json; ! curl -s $RPC/status");
    writers.push(new Writer(await connectData({ endpoints: [EU] }), "eu"));
    await moreWrites();
    assert.match(await eu.run("pyralogd doctor --home node --json"), /"ok":true.*"running":true/);
    await eu.run("pyralogd backup single.tar --home node");
    const overRunning = await eu.attempt("pyralogd restore single.tar --replace --home node");
    assert.match(overRunning.stderr, /runs; stop it first/);
    await follow("Federated", roles);
    writers.push(new Writer(await connectData({ endpoints: [US, EU] }), "any"));
    await moreWrites();
    await follow("Network", roles);
    await moreWrites();
    for (const writer of writers) await writer.stop();

    const acknowledged = writers.flatMap((writer) => writer.acknowledged);
    const lostAt = async (endpoint: string): Promise<readonly string[]> => {
      const read = await eu.json(`pyralog data get /orders/ --prefix --endpoint ${endpoint}`);
      const keys = new Set(
        read
          .get("records")
          .list()
          .map((record) => record.get("key").text()),
      );
      return acknowledged.filter((key) => !keys.has(key));
    };
    assert.deepEqual(await lostAt(US), []);
    await eu.until("every write in the copy", async () => (await lostAt(EU)).length === 0);
    await eu.until("both clusters in the registry, as discovered", async () => {
      const listed = await eu.json(`pyralog cluster list --node $RPC --endpoint ${EU}`);
      const ids = listed
        .get("clusters")
        .list()
        .map((cluster) => cluster.get("id").text());
      return ids.length === 2 && ids.every((id) => id.length === 40);
    });
  });
});
