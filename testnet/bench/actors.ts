/**
 * Compares an actor message with a plain compare-and-put transaction, on one node without a chain.
 * A message is two transactions (send and turn) and one event; a call adds a write and an event.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { defined } from "@pyralog/chain/base";
import {
  ActorClient,
  ActorWorker,
  Layout,
  ops,
  Store,
  writtenAt,
  type Actor,
} from "@pyralog/sdk/actors";
import { Session } from "#processes";
import { median, type Figure } from "./measure.ts";
import { cpuMicrosOf } from "./network/usage.ts";

const [lanes, perLane, rounds] = [100, 50, 5];

const counter = {
  initial: { count: 0 },
  on: { add: (actor: Actor<{ count: number }>) => ++actor.state.count },
};

export async function run(report: (figure: Figure) => void): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), "pyralog-bench-"));
  const shape = { mode: "single", clusters: 1, reset: false, genesisPatch: undefined } as const;
  const session = await Session.start({
    ...shape,
    home,
    basePort: 35_656,
    exited: () => undefined,
  });
  await session.ready();
  const node = defined(session.network().clusters[0]?.nodes[0], "the node runs");
  const [store, layout] = [new Store({ endpoints: [node.etcd] }), new Layout()];
  const client = new ActorClient(store, layout);
  const worker = new ActorWorker({ store, layout, types: { counter }, options: {} });
  try {
    await worker.start();
    const loads = loadsOf(store, client);
    const costs = new Map(Object.keys(loads).map((name): [string, number[][]] => [name, []]));
    // The median leaves out the first round, which warms up.
    for (let round = 0; round < rounds; round++) {
      for (const [name, load] of Object.entries(loads)) {
        const cost = await costOf(load, node.pid ?? 0);
        costs.get(name)?.push(cost);
      }
    }
    for (const [at, where] of ["the node", "node, worker and sender"].entries()) {
      const micros = (name: string): number =>
        median(costs.get(name)?.map((cost) => cost[at] ?? 0) ?? []);
      for (const name of ["send", "call"]) {
        const compared = `${Math.round(micros(name))} and ${Math.round(micros("plain"))} µs CPU; goal ≤ 3`;
        const value = micros(name) / micros("plain");
        report({ figure: `actor's ${name}, ${where}`, value, unit: "× a transaction", compared });
      }
    }
  } finally {
    await worker.stop();
    client.close();
    store.close();
    await session.stop();
    rmSync(home, { recursive: true, force: true });
  }
}

type Load = (lane: string) => Promise<void>;

function loadsOf(store: Store, client: ActorClient): Readonly<Record<string, Load>> {
  const revisions = new Map<string, bigint>();
  return {
    async plain(lane) {
      const key = `/plain/${lane}`;
      for (let count = 0; count < perLane; count++) {
        const compare = [writtenAt(key, revisions.get(key) ?? 0n)];
        const success = [ops.put(key, { value: JSON.stringify({ count }) })];
        revisions.set(key, (await store.txn({ compare, success })).revision);
      }
    },
    async send(lane) {
      const actor = client.get("counter", lane);
      for (let count = 1; count < perLane; count++) await actor.send("add");
      // The call's reply comes only after all earlier messages are processed.
      await actor.call("add");
    },
    async call(lane) {
      for (let count = 0; count < perLane; count++) await client.get("counter", lane).call("add");
    },
  };
}

/** CPU microseconds of the node alone, and of node and client together. */
async function costOf(load: Load, pid: number): Promise<number[]> {
  const used = (): number[] => [cpuMicrosOf(pid), cpuMicrosOf(pid) + cpuMicrosOf(process.pid)];
  const before = used();
  await Promise.all(Array.from({ length: lanes }, (_, lane) => load(String(lane))));
  return used().map((micros, at) => (micros - (before[at] ?? 0)) / (lanes * perLane));
}
