/** One version's nodes, with the loads of the benchmarks `calls`, `ingest` and `validator`. */
import { defined } from "@pyralog/chain/base";
import { Client } from "../cluster/client.ts";
import { ingest, puts, reads, type Load } from "../cluster/loads.ts";
import { measureCpu } from "../cluster/side.ts";
import { Blocks } from "../network/blocks.ts";
import { load } from "../network/load.ts";
import { startLocal, type Local } from "../network/local.ts";
import { createSenders, genesisPatch } from "../network/senders.ts";
import { signSendsFor } from "../network/sign-sends-for.ts";
import { cpuMicrosOf } from "../network/usage.ts";

export interface Subject {
  readonly works: readonly string[];
  /** Runs one round, and returns the microseconds of CPU for one operation on all nodes. */
  measure(work: string): Promise<number>;
  stop(): Promise<void>;
}

interface Version {
  readonly root: string;
  readonly basePort: number;
  readonly rounds: number;
}

const loads: ReadonlyMap<string, Load> = new Map([
  ["put", { ...puts, count: 10_000 }],
  ["linearizable read", { ...reads.linearizable, count: 15_000 }],
]);
const bulkHundreds = 3_000;
const bulkLoads: ReadonlyMap<string, Load> = new Map([
  ["bulk write of 100 old keys", ingest({ together: 1_000, isNew: false })],
  ["bulk write of 100 new keys", ingest({ together: 1_000, isNew: true })],
]);
const sendersCount = 1_000;
const transfersPerSender = 5;

/** Three members without a chain. */
export async function startCalls({ root, basePort }: Version): Promise<Subject> {
  const flags = ["--mode", "single"];
  const local = await startLocal({}, { root, basePort, clusters: 1, nodes: 3, flags });
  const client = new Client(local.nodes.map(({ etcd }) => `http://${etcd}`));
  const stop = (): Promise<void> => {
    client.close();
    return local.stop();
  };
  const side = { pids: local.nodes.map(({ pid }) => pid), client, stop };
  let usedMicros = 0;
  // RocksDB goes on working after a bulk round. That is no idle cost, so the next round counts it.
  const measureBulk = async (bulk: Load): Promise<number> => {
    const before = usedMicros;
    await bulk.run(client, bulkHundreds);
    usedMicros = side.pids.reduce((sum, pid) => sum + cpuMicrosOf(pid), 0);
    return (usedMicros - before) / bulkHundreds;
  };
  const measure = (work: string): Promise<number> => {
    const call = loads.get(work);
    if (call !== undefined) return measureCpu(side, call);
    return measureBulk(defined(bulkLoads.get(work), "the work has a load"));
  };
  return { works: [...loads.keys(), ...bulkLoads.keys()], measure, stop };
}

/** Four validators. */
export async function startTransfers({ root, basePort, rounds }: Version): Promise<Subject> {
  const senders = createSenders(sendersCount);
  const shape = { root, basePort, clusters: 4, nodes: 1 };
  const local = await startLocal(genesisPatch(senders, root), shape);
  try {
    const txs = await signSendsFor(local, { senders, rounds: rounds * transfersPerSender });
    return { works: ["transfer"], measure: transferring(local, txs), stop: () => local.stop() };
  } catch (error) {
    await local.stop();
    throw error;
  }
}

function transferring({ nodes }: Local, all: readonly string[]): () => Promise<number> {
  const urls = nodes.map(({ rpc }) => rpc);
  const blocks = new Blocks(urls[0] ?? "", urls);
  const cpuMicros = (): number => nodes.reduce((sum, { pid }) => sum + cpuMicrosOf(pid), 0);
  let sent = 0;
  return async () => {
    const txs = all.slice(sent, sent + sendersCount * transfersPerSender);
    const committed = async (): Promise<number> => (await blocks.committed()) - sent;
    const before = cpuMicros();
    await load({ nodes, txs, senders: sendersCount, committed });
    sent += txs.length;
    return (cpuMicros() - before) / txs.length;
  };
}
