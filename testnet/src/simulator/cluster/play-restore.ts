/**
 * A backup is restored on one member, perhaps twice, while the others keep their data. They must
 * stop serving, revisions must go on rising, and all must be able to rejoin.
 */
import { bytesFromText, createPrng, defined, finish } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { restoreState } from "@pyralog/node/cluster/drivers";
import { peerUrl } from "@pyralog/node/cluster/machine";
import { violation } from "#checkers";
import { drawFrom } from "./draw-from.ts";
import type { Mistakes } from "./mistakes.ts";
import { memberFrom, type SimCluster } from "./sim-cluster.ts";

interface Scene {
  readonly cluster: SimCluster;
  readonly mistakes: Mistakes;
  /** The voters. All run, and the network is whole. */
  readonly names: readonly string[];
  readonly seed: number;
}

/** Enough time for members to connect, or for a majority to elect a leader. */
const contactMs = 5_000;
const put = { ...etcd.putRequestWire.empty(), key: bytesFromText("restored") };

export async function playRestore({ cluster, mistakes, names, seed }: Scene): Promise<void> {
  const prng = createPrng(seed ^ 0x4e57);
  const any = (): string => defined(drawFrom(prng, names), "a cluster has a member");
  const source = cluster.member(any());
  const backup: Uint8Array[] = [];
  for await (const piece of source.snapshot()) backup.push(piece);
  for (const name of cluster.running) if (!names.includes(name)) cluster.retire(name);
  cluster.isRestored = true;
  let restored = any();
  let seen = (await write(cluster, restored)) ?? source.machine.revision;
  for (let left = 1 + prng.below(2); left > 0; left--) {
    restored = any();
    await restoreOn(cluster, { name: restored, backup });
    await cluster.sleep(contactMs);
    const revision = await write(cluster, restored);
    if (revision === undefined)
      throw violation("LIVENESS", { what: "the restored member is silent" });
    if (revision <= seen)
      throw violation("STALE_ANSWER", { what: "a revision repeats", revision, seen });
    seen = revision;
  }
  const stale = names.filter((name) => name !== restored);
  await checkSilent(cluster, stale);
  cluster.crash(restored, "power");
  for (const name of stale) await mistakes.restart(name);
  await cluster.sleep(contactMs);
  await checkSilent(cluster, stale);
  cluster.start(restored);
  for (const name of stale) {
    await mistakes.restart(name, () => cluster.world.wipe(name));
    await mistakes.readmit(name);
  }
  await cluster.sleep(contactMs);
  const hashes = names.map((name) => finish(cluster.member(name).machine.hashKv(BigInt(seen))));
  const values = new Set(hashes.map((answer) => (answer.kind === "ok" ? answer.value.hash : -1)));
  if (values.size > 1 || values.has(-1)) throw violation("DIVERGED", { what: "after a restore" });
}

/** Restores onto an empty disk, so that only the backup and the clock reveal earlier state. */
export async function restoreOn(
  cluster: SimCluster,
  { name, backup }: { readonly name: string; readonly backup: readonly Uint8Array[] },
): Promise<void> {
  const { world, machines } = cluster;
  cluster.crash(name, "power");
  world.wipe(name);
  const ports = world.boot(name);
  const table = ports.table("cluster");
  const peerUrls = [peerUrl({ node: name, address: machines.addressOf(name) })];
  const member = { ...memberFrom(name), peerUrls };
  await restoreState({ ...ports, table, member, file: ReadableStream.from(backup) });
  await table.close();
  cluster.start(name);
}

async function checkSilent(cluster: SimCluster, stale: readonly string[]): Promise<void> {
  for (const name of stale) {
    if ((await cluster.attempt(name, () => Promise.resolve(true))) === undefined) continue;
    throw violation("DIVERGED", { name, what: "a member from before the restore serves" });
  }
}

/** Resolves with the write's revision, if it is acknowledged. */
async function write(cluster: SimCluster, name: string): Promise<number | undefined> {
  const answer = await cluster.attempt(name, (member) => member.propose({ put }));
  return answer?.kind === "ok" ? answer.value.revision : undefined;
}
