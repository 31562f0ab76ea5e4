/** A simulated cluster whose members ship to one bucket in memory. */
import { bytesFromText, concatBytes, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { loadCatalog, planRestore, replay, Shipper, type BackupStore, type Target } from "#backup";
import type { KeyValueMachine } from "#cluster/machine";
import { CommandError } from "#config";
import type { Timers } from "#ports";
import { ACluster } from "../cluster/drivers/a-cluster.ts";

type ShipperParts = ConstructorParameters<typeof Shipper>[0];

/** `lost`: a request takes effect, but its answer is lost. `late`: it takes effect after that. */
export type Weather = "fine" | "down" | "lost" | "late" | "slow";

export class ABackup {
  readonly cluster: ACluster;
  readonly files: Map<string, Uint8Array>;
  readonly shippers = new Map<string, Shipper>();
  weather: Weather = "fine";
  /** By how much the shippers' clocks are wrong. */
  clockAheadMs = 0;
  #replays = 0;

  constructor(given: {
    readonly size: number;
    readonly seed?: number;
    readonly name?: string;
    readonly files?: Map<string, Uint8Array>;
    readonly config?: Partial<ShipperParts["config"]>;
    readonly limits?: ShipperParts["limits"];
  }) {
    this.cluster = new ACluster(given);
    this.files = given.files ?? new Map();
    const day = 86_400_000;
    const config = { recipients: [], intervalMs: 1_000, snapshotIntervalMs: day, retentionMs: day };
    this.cluster.opened = (name, ports) => {
      const shipper = new Shipper({
        ...ports,
        clock: {
          now: () => ports.clock.now() + BigInt(this.clockAheadMs) * 1_000_000n,
          monotonicMs: () => ports.clock.monotonicMs(),
        },
        source: this.cluster.member(name).source,
        clusterName: given.name ?? "",
        store: this.store(ports.timers),
        config: { ...config, ...given.config },
        limits: given.limits ?? {},
      });
      this.shippers.set(name, shipper);
    };
  }

  get nowMs(): number {
    return Number(this.cluster.world.clock("reader").now() / 1_000_000n);
  }

  /** Every write before this time is shipped. */
  get shippedMs(): number {
    return Math.max(...[...this.shippers.values()].map(({ status }) => status.lastSuccessMs));
  }

  async shipped(): Promise<void> {
    for (const { nowMs } = this; this.shippedMs <= nowMs; await this.cluster.sleep(100)) {
      if (this.nowMs > nowMs + 120_000) throw new Error("shipping does not recover");
    }
  }

  /** Without timers it answers at once, in any weather. */
  store(timers?: Timers): BackupStore {
    const { files } = this;
    const call = <Value>(work: () => Value): Promise<Value> =>
      timers === undefined ? Promise.resolve(work()) : this.#request(timers, work);
    return {
      url: "bucket",
      async put(name, content) {
        const whole = content instanceof Uint8Array ? [content] : await Array.fromAsync(content);
        await call(() => files.set(name, concatBytes(whole)));
      },
      async get(name) {
        const content = await call(() => files.get(name));
        return content && chunksOf(content);
      },
      async *list(folder) {
        const names = await call(() => [...files.keys()]);
        yield* names
          .filter((one) => one.startsWith(`${folder}/`))
          .map((one) => one.slice(folder.length + 1));
      },
      remove: async (name) => void (await call(() => files.delete(name))),
      close: () => undefined,
    };
  }

  catalog(): ReturnType<typeof loadCatalog> {
    return loadCatalog(this.store());
  }

  async restore(target: Target, from?: string): ReturnType<typeof replay> {
    const plan = planRestore(await this.catalog(), { url: "bucket", target, from });
    const ports = this.cluster.world.boot(`replay ${this.#replays++}`);
    const reader = { store: this.store(), decrypt: (chunks: AsyncIterable<Uint8Array>) => chunks };
    return replay(plan, { ...ports, ...reader, table: ports.table("cluster") });
  }

  async #request<Value>(timers: Timers, work: () => Value): Promise<Value> {
    const { weather } = this;
    const { world } = this.cluster;
    const delayMs = world.prng.below(weather === "slow" ? 4_000 : 30);
    await new Promise<void>((resolve) => timers.after(delayMs, resolve));
    if (weather === "fine" || weather === "slow") return work();
    if (weather === "lost") work();
    if (weather === "late") world.at(world.nowMs + world.prng.below(3_000), work);
    throw new CommandError({ code: "BACKUP_UNREACHABLE", message: "the bucket fails" });
  }
}

async function* chunksOf(content: Uint8Array): AsyncGenerator<Uint8Array> {
  yield content;
}

/** All keys, each as `KEY=VALUE`. */
export function recordsOf(machine: KeyValueMachine): readonly string[] {
  const all = { key: bytesFromText("\0"), rangeEnd: bytesFromText("\0") };
  const answer = machine.range({ ...etcd.rangeRequestWire.empty(), ...all });
  if (answer.kind === "refused") throw answer.error;
  return answer.value.kvs.map(({ key, value }) => `${textFromBytes(key)}=${textFromBytes(value)}`);
}
