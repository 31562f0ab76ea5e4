/**
 * A cluster of three takes many keys, replaces a member, compacts, and is backed up and restored,
 * while a client keeps putting. All members and the restored copy must have the same hash.
 */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { defined } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { withMembers } from "@pyralog/node/api/etcd";
import { ScenarioError } from "../scenario-error.ts";
import { DataMember, portsPerMember, retried, withClient } from "./data-member.ts";
import { ingestLarge, inTenths, largePut } from "./large-load.ts";
import { MemoryCap, type MemoryCapOptions } from "./memory-cap.ts";
import { Phases, type Phase } from "./phases.ts";
import { storeMethods } from "./store-methods.ts";

export interface LargeStore {
  readonly directory: string;
  /** The first of 15 ports. */
  readonly port: number;
  readonly keys: number;
  /** How long puts are timed before any work, to show the machine's own delays. */
  readonly idleMs: number;
  /** Of each member. */
  readonly cap?: MemoryCapOptions | undefined;
  readonly say: (line: string) => void;
}

/** One key in so many is overwritten, so that the compaction has work in every block. */
const overwrittenEvery = 20;
/** Three founders, the member that joins, and the restored copy. */
const homes = 5;

/** @throws ScenarioError `DATA_LOST`, `NODE_ENDED`, `CAP_UNAVAILABLE` */
export async function runLargeStore(options: LargeStore): Promise<readonly Phase[]> {
  const { directory, port, cap, say } = options;
  const caps = cap === undefined ? [] : Array.from({ length: homes }, () => new MemoryCap(cap));
  const memberAt = (index: number): DataMember =>
    new DataMember({
      home: join(directory, `m${index}`),
      port: port + index * portsPerMember,
      isMetered: true,
      cap: caps[index],
    });
  const [founders, joiner, copy] = [
    [0, 1, 2].map((index) => memberAt(index)),
    memberAt(3),
    memberAt(4),
  ];
  const all = [...founders, joiner, copy];
  const phases = new Phases(all, say);
  try {
    const peers = await Promise.all(
      founders.map(async (one) => `${await one.init()}@${one.peerAddress}`),
    );
    for (const one of founders) await one.start({ "cluster.members": peers.join(",") });
    await Promise.all(founders.map((one) => one.served()));
    await fill(options, { phases, serving: founders });
    const serving = await replace({ phases, serving: founders }, { joiner, peers });
    const revision = await compact({ phases, serving });
    const restored = { copy, directory, revision };
    const hashes = await phases.run({ name: "hash", serving }, () =>
      Promise.all(serving.map((one) => summaryOf(one, revision))),
    );
    hashes.push(await backUpAndRestore({ phases, serving }, restored));
    if (hashes.every((one) => one === hashes[0] && one.startsWith(`${options.keys} `)))
      return phases.done;
    const message = `of ${options.keys} keys, members and copy have: ${hashes.join("; ")}`;
    throw new ScenarioError({ code: "DATA_LOST", message });
  } finally {
    await Promise.all(all.map((one) => one.stop()));
    for (const one of caps) one.remove();
  }
}

interface Running {
  readonly phases: Phases;
  readonly serving: readonly DataMember[];
}

function firstOf({ serving }: Running): DataMember {
  return defined(serving[0], "a cluster has members");
}

function assertRunning({ serving }: Pick<Running, "serving">): void {
  for (const one of serving) one.assertRunning();
}

async function fill({ keys, idleMs, say }: LargeStore, running: Running): Promise<void> {
  const { phases, serving } = running;
  const { url } = firstOf(running);
  const report = inTenths(keys, say);
  const progressed = (done: number): void => {
    assertRunning(running);
    report(done);
  };
  await phases.run({ name: "idle", serving }, () => sleep(idleMs));
  await phases.run({ name: "ingest", serving }, () =>
    ingestLarge({ url, count: keys, numberAt: (index) => index, progressed }),
  );
  const count = Math.floor(keys / overwrittenEvery);
  await phases.run({ name: "overwrite", serving }, () =>
    ingestLarge({ url, count, numberAt: (index) => index * overwrittenEvery, progressed }),
  );
}

/** Replaces the leader, which also takes an election. Returns the new three. */
async function replace(
  running: Running,
  { joiner, peers }: { readonly joiner: DataMember; readonly peers: readonly string[] },
): Promise<readonly DataMember[]> {
  const statuses = await Promise.all(running.serving.map((one) => statusOf(one)));
  const at = statuses.findLastIndex(({ leader, header }) => leader === header?.memberId);
  const serving = running.serving.toSpliced(at, 1);
  const { url } = firstOf({ ...running, serving });
  const peer = `${await joiner.init()}@${joiner.peerAddress}`;
  const check = (): void => assertRunning({ serving });
  await running.phases.run({ name: "replace a member", serving }, () =>
    withMembers({ url }, async (client) => {
      const gone = statuses[at]?.header?.memberId ?? 0n;
      const isListed = async (): Promise<boolean> =>
        (await client.list()).some(({ id }) => id === gone);
      await retried(async () => (await isListed()) && client.remove(gone), check);
      await running.serving[at]?.stop();
      const learner = async (): Promise<etcd.Member | undefined> =>
        (await client.list()).find(({ isLearner }) => isLearner);
      await retried(async () => (await learner()) ?? client.add(`tcp://${peer}`), check);
      const members = [...peers.toSpliced(at, 1), peer].join(",");
      await joiner.start({ "cluster.join": "true", "cluster.members": members });
      const promote = async (): Promise<unknown> => {
        const joining = await learner();
        return joining && client.promote(joining.id);
      };
      await retried(promote, () => assertRunning({ serving: [...serving, joiner] }));
      await joiner.served();
    }),
  );
  return [...serving, joiner];
}

/** Returns a revision after the compacted one. */
async function compact(running: Running): Promise<bigint> {
  const { phases, serving } = running;
  const first = firstOf(running);
  await phases.run({ name: "compact", serving }, async () => {
    const revision = (await statusOf(first)).header?.revision ?? 0n;
    await withClient(first.url, (client) =>
      client.call(storeMethods.compact, { revision, physical: true }),
    );
  });
  await phases.run({ name: "defragment", serving }, async () => {
    for (const { url } of serving)
      await withClient(url, (client) => client.call(storeMethods.defragment, {}));
  });
  const put = { ...etcd.putRequestWire.empty(), key: Uint8Array.of(1) };
  const putting = (): Promise<etcd.PutResponse> =>
    withClient(first.url, (client) => client.call(storeMethods.put, put));
  return (await retried(putting, () => assertRunning(running))).header?.revision ?? 0n;
}

async function backUpAndRestore(
  running: Running,
  {
    copy,
    directory,
    revision,
  }: { readonly copy: DataMember; readonly directory: string; readonly revision: bigint },
): Promise<string> {
  const { phases, serving } = running;
  const archive = join(directory, "backup.tar");
  await phases.run({ name: "back up", serving }, () => firstOf(running).run(["backup", archive]));
  return phases.run({ name: "restore", serving }, async () => {
    await copy.run(["restore", archive, "--no-fence"]);
    // The backup has its member's settings and key, so the copy must not look for that one's peers.
    await copy.start({ "cluster.members": "" });
    return summaryOf(copy, revision);
  });
}

function statusOf({ url }: DataMember): Promise<etcd.StatusResponse> {
  return withClient(url, (client) => client.call(storeMethods.status, {}));
}

/** The count of the numbered keys, and the store's hash. */
async function summaryOf(member: DataMember, revision: bigint): Promise<string> {
  await member.served();
  const range = { key: largePut(0).key, rangeEnd: largePut(9_999_999_999).key, revision };
  const counting = {
    ...etcd.rangeRequestWire.empty(),
    ...range,
    countOnly: true,
    serializable: true,
  };
  return withClient(member.url, async (client) => {
    const { count } = await client.call(storeMethods.range, counting);
    const { hash } = await client.call(storeMethods.hash, { revision });
    return `${count} keys with hash ${hash}`;
  });
}
