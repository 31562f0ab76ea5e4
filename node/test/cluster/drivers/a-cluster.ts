import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { memberIdOf, peerUrl } from "#cluster/machine";
import type { Outcome } from "#cluster/mvcc";
import { openMember, type ClusterMember, type SpaceLimits } from "#cluster/drivers";
import type { Table, TableWrite } from "#ports";
import { SimMachines } from "../../../../testnet/src/simulator/cluster/sim-machines.ts";
import { SimWorld, type SimPorts } from "../../../../testnet/src/simulator/ports/index.ts";

const empty = etcd.internalRaftRequestWire.empty();

interface Given {
  readonly seed?: number;
  readonly size: number;
  readonly space?: Partial<SpaceLimits>;
}

export class ACluster {
  readonly world: SimWorld;
  readonly names: readonly string[];
  readonly members = new Map<string, ClusterMember>();
  readonly machines = new SimMachines();
  readonly failures: unknown[] = [];
  readonly logged: { node: string; level: string; message: string }[] = [];
  commitsTail = false;
  cacheBytes: number | undefined;
  /** Applies to the members that start afterwards. */
  tableWriteMs = 0;
  /** How long each read of a table takes. A synchronous one moves its member's clock. */
  tableReadMs = 0;
  /** By member: the time that its synchronous reads have taken. */
  readonly blockedMs = new Map<string, number>();
  /** By member: writes to its table wait for this promise. */
  readonly tableStalls = new Map<string, Promise<void>>();
  /** While one is set, every such call to a table fails with it. */
  tableErrors: { readonly read?: Error; readonly write?: Error } = {};
  tableWritten: ((batch: readonly TableWrite[]) => void) | undefined;
  /** Called for each member before it starts. */
  opened: ((name: string, ports: SimPorts) => void) | undefined;

  readonly #space: Partial<SpaceLimits>;

  constructor({ seed = 1, size, space = {} }: Given) {
    this.#space = space;
    this.world = new SimWorld({ seed, log: (line) => this.logged.push(line) });
    this.names = Array.from({ length: size }, (_, index) => `m${index}`);
  }

  member(name: string): ClusterMember {
    const member = this.members.get(name);
    if (member === undefined) throw new Error(`${name} does not run`);
    return member;
  }

  /** Starts a member. A non-founder waits until it is added. */
  async start(name: string, releaseLevel?: number): Promise<void> {
    const ports = this.world.boot(name);
    const member = await openMember({
      ...ports,
      clock: {
        now: () => ports.clock.now(),
        monotonicMs: () => ports.clock.monotonicMs() + (this.blockedMs.get(name) ?? 0),
      },
      id: memberIdOf(name),
      nodeSecret: bytesFromText(`secret of ${name}`),
      releaseLevel,
      release: `0.${releaseLevel ?? 2}.0+${name}`,
      commitsTail: this.commitsTail,
      cacheBytes: this.cacheBytes,
      home: this.machines.homeOf(name),
      founders: (this.names.includes(name) ? this.names : []).map((founder) => ({
        ...etcd.memberWire.empty(),
        id: BigInt(memberIdOf(founder)),
        name: founder,
        peerUrls: [addressOf(founder)],
      })),
      table: this.#impaired(name, ports.table("cluster")),
      quotaBytes: 2 ** 31,
      ...this.#space,
      checkpoints: { checkpointEntries: 100, entriesKept: 50 },
      failed: (error) => this.failures.push(error),
    });
    this.members.set(name, member);
    this.opened?.(name, ports);
    await member.start();
  }

  #impaired(name: string, table: Table): Table {
    const { tableWriteMs } = this;
    const [write, getSync] = [table.write.bind(table), table.getSync.bind(table)];
    table.getSync = (key) => {
      if (this.tableErrors.read !== undefined) throw this.tableErrors.read;
      this.blockedMs.set(name, (this.blockedMs.get(name) ?? 0) + this.tableReadMs);
      return getSync(key);
    };
    table.getMany = async (keys) => {
      if (this.tableErrors.read !== undefined) throw this.tableErrors.read;
      const values = keys.map((key) => getSync(key));
      await this.sleep(this.tableReadMs);
      return values;
    };
    table.write = (batch) => {
      if (this.tableErrors.write !== undefined) return Promise.reject(this.tableErrors.write);
      this.tableWritten?.(batch);
      const wait = tableWriteMs > 0 ? this.sleep(tableWriteMs) : this.tableStalls.get(name);
      return wait === undefined ? write(batch) : wait.then(() => write(batch));
    };
    return table;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.world.at(this.world.nowMs + ms, resolve));
  }

  async startAll(): Promise<void> {
    await Promise.all(this.names.map((name) => this.start(name)));
  }
}

export function addressOf(name: string): string {
  return peerUrl({ node: name, address: "127.0.0.1:2380" });
}

/** Answers with the outcome, or with the code of the refusal. */
export async function put(
  member: ClusterMember,
  [key, value]: readonly [string, string],
): Promise<Outcome | string> {
  const pair = { key: bytesFromText(key), value: bytesFromText(value) };
  const request = { ...etcd.putRequestWire.empty(), ...pair };
  const answer = await member.propose({ ...empty, put: request });
  return answer.kind === "refused" ? answer.error.code : answer.value;
}

export async function get(member: ClusterMember, key: string): Promise<string | undefined> {
  const request = { ...etcd.rangeRequestWire.empty(), key: bytesFromText(key) };
  await member.readBarrier({ range: request });
  const answer = member.machine.range(request);
  if (answer.kind === "refused") return answer.error.code;
  const [found] = answer.value.kvs;
  return found === undefined ? undefined : new TextDecoder().decode(found.value);
}
