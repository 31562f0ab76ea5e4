/**
 * Remembers that a read has met a damaged table. etcd's corruption alarm would stop every member,
 * so this one is local: the member goes on serving what it can read, but is not ready.
 */
import type { GroupTable } from "#cluster/stores";
import { PortError, type Log } from "#ports";
import type { Group } from "../group.ts";

const damageRemedy =
  "stop the node. If other members run, run `pyralogd cluster reset` and add this one again; " +
  "otherwise `pyralogd restore` a backup with --replace";

const handOverTicks = 50;

export function damageMetrics({ isFound }: Pick<DamageWatch, "isFound">): string {
  const name = "pyralog_cluster_damaged";
  const help = "1 if a read has met a damaged table.";
  return `# HELP ${name} ${help}\n# TYPE ${name} gauge\n${name} ${isFound ? 1 : 0}\n`;
}

export class DamageWatch {
  isFound = false;
  readonly #log: Log;
  #ticks = 0;

  constructor(log: Log, table: GroupTable) {
    table.readFailed = (error) => this.#noticed(error);
    this.#log = log;
  }

  #noticed(error: unknown): void {
    if (this.isFound || !(error instanceof PortError) || error.code !== "TABLE_CORRUPT") return;
    this.isFound = true;
    const facts = { ...error.facts, remedy: damageRemedy };
    this.#log.write("error", "the member's data is damaged", facts);
  }

  disarm(): void {
    this.isFound = false;
  }

  /** A damaged leader could not send its state to another member, so it hands over. */
  tick(group: Group): void {
    if (!this.isFound || this.#ticks++ % handOverTicks !== 0) return;
    const { id, role, progress, membership } = group.status;
    if (role !== "leader") return;
    const matchOf = (member: number): number => progress.get(member)?.match ?? 0;
    const others = [...membership.voters[0]].filter((member) => member !== id);
    const [best] = others.toSorted((one, other) => matchOf(other) - matchOf(one));
    if (best !== undefined) group.transferLeader(best);
  }
}
