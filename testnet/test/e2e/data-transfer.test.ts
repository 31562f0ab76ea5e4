/** `pyralog data import | export | del` against the data API in this process. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, it } from "mocha";
import { bytesFromText, compareBytes, refused } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClusterError } from "@pyralog/node/cluster/mvcc";
import type { PartitionControl } from "@pyralog/node/cluster/machine";
import { createEtcdServer, type EtcdServer } from "@pyralog/node/api/etcd";
import {
  deleteRecords,
  exitCodes,
  exportRecords,
  importRecords,
  putRecord,
  type Context,
  type GlobalOptions,
} from "@pyralog/wallet-cli/commands";
import { aWallet, type Wallet } from "../../../wallet-cli/test/commands/a-wallet.ts";
import { LoneCluster } from "../kit/lone-cluster.ts";

type Request = Parameters<LoneCluster["propose"]>[0];

/** Splits at `m` when the first batch comes, and then loses the answer to one batch. */
class ChangingCluster extends LoneCluster {
  onBarrier: () => Promise<unknown> = () => Promise.resolve();
  readonly #border = bytesFromText("m");
  #batches = 0;
  #written = 0;

  readonly partitions: PartitionControl = {
    list: () =>
      [new Uint8Array(), this.#border].slice(0, this.#batches === 0 ? 1 : 2).map((key, number) => {
        return { number, key, rangeEnd: new Uint8Array(), leader: 1n, isStarting: false };
      }),
    split: () => assert.fail("nobody splits"),
    moveLeader: () => assert.fail("nobody moves a leader"),
  };

  override async propose(request: Request): ReturnType<LoneCluster["propose"]> {
    const { bulkBatch, deleteRange } = request;
    const keys = bulkBatch?.puts.map(({ key }) => key) ?? [];
    const isLower = (key: Uint8Array): boolean => compareBytes(key, this.#border) < 0;
    const isEndless = deleteRange?.rangeEnd[0] === 0 && isLower(deleteRange.key);
    if (bulkBatch !== undefined) this.#batches++;
    if (new Set(keys.map(isLower)).size > 1 || isEndless) {
      return refused(new ClusterError("PARTITIONS_SEVERAL"));
    }
    const outcome = await super.propose(request);
    const isLost = bulkBatch !== undefined && ++this.#written === 2;
    return isLost ? refused(new ClusterError("NO_LEADER")) : outcome;
  }

  override async readBarrier(): Promise<void> {
    await this.onBarrier();
  }
}

const lines = Array.from({ length: 5000 }, (_, index) =>
  JSON.stringify({ key: `${"az"[index % 2]}/${index}`, value: String(index) }),
);

describe("pyralog data import, export and del", () => {
  let backend: ChangingCluster;
  let wallet: Wallet;
  let server: EtcdServer;
  let place: { readonly endpoint: string };

  beforeEach(async () => {
    [wallet, backend] = [aWallet(), new ChangingCluster()];
    const log = { write: () => undefined };
    server = createEtcdServer({ backend, host: "127.0.0.1", port: 0, log });
    await server.listen();
    place = { endpoint: `127.0.0.1:${server.address.port}` };
  });

  afterEach(async () => {
    backend.stop();
    await server.close();
    wallet.remove();
  });

  const run = async (
    command: (context: Context) => Promise<void>,
    options: GlobalOptions = {},
  ): Promise<Readonly<Record<string, unknown>>> => {
    const done = await wallet.run(command, { json: true, yes: true, ...options });
    assert.equal(done.exit, exitCodes.done, done.error);
    return JSON.parse(done.out);
  };
  const importing = (texts: readonly string[]): Promise<unknown> => {
    const file = join(wallet.home, "in");
    writeFileSync(file, texts.join("\n"));
    return run((context) => importRecords(context, { ...place, file, format: undefined }));
  };
  const exportOf = (revision?: string): Parameters<typeof exportRecords>[1] => {
    return { ...place, file: join(wallet.home, "out"), prefix: "", format: undefined, revision };
  };
  const exported = async (): Promise<readonly string[]> => {
    await run((context) => exportRecords(context, exportOf()));
    return readFileSync(exportOf().file, "utf8").split("\n").slice(0, -1);
  };
  const deleting = (key: string, isPrefix: boolean) => (context: Context) =>
    deleteRecords(context, { ...place, key, isPrefix });

  it("imports each batch once through a split and a lost answer", async () => {
    assert.deepEqual(await importing(lines.toSorted()), { records: 5000, revision: "3" });
    assert.deepEqual(await exported(), lines.toSorted());
  });

  it("does the same in batches of 512 where the keys are scattered", async () => {
    const reversed = lines.toReversed();
    assert.deepEqual(await importing(reversed), { records: 5000, revision: "11" });
    assert.deepEqual(await exported(), lines.toSorted());
  });

  it("exports one revision while others write", async () => {
    const some = lines.slice(0, 100);
    await importing(some);
    let pages = 0;
    const put = { ...etcd.putRequestWire.empty(), key: bytesFromText("z/99") };
    backend.onBarrier = async () => ++pages > 1 && (await backend.propose({ put }));
    assert.deepEqual(await exported(), some.toSorted());
    assert.ok(pages > 1);
  });

  it("leaves no file where an export fails", async () => {
    const { error } = await wallet.run((context) => exportRecords(context, exportOf("99")));
    assert.match(error, /future revision/);
    assert.deepEqual(readdirSync(wallet.home), ["password"]);
  });

  it("deletes a key, a prefix, and everything in several partitions after a yes", async () => {
    await importing(lines.slice(0, 20));
    assert.equal((await run(deleting("z/1", false)))["deleted"], 1);
    assert.equal((await run(deleting("z/1", false)))["deleted"], 0);
    assert.equal((await run(deleting("z/1", true), { dryRun: true }))["records"], 5);
    assert.equal((await run(deleting("z/1", true)))["deleted"], 5);
    assert.equal((await wallet.run(deleting("", true))).exit, exitCodes.refusedByUser);
    assert.equal((await run(deleting("", true)))["deleted"], 14);
    await run((context) => putRecord(context, { ...place, key: "a", value: "" }), { dryRun: true });
    assert.deepEqual(await exported(), []);
  });
});
