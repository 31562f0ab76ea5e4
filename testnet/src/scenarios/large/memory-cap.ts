/**
 * A Linux control group that limits the memory of its processes as a container does: their share of
 * the operating system's cache counts too, and they get no swap.
 */
import { existsSync, mkdtempSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ScenarioError } from "../scenario-error.ts";

export interface MemoryCapOptions {
  /** A control group, of version 1 or 2, whose children have the memory controller. */
  readonly parent: string;
  readonly bytes: number;
}

export class MemoryCap {
  readonly #path: string;

  /** @throws ScenarioError `CAP_UNAVAILABLE` */
  constructor({ parent, bytes }: MemoryCapOptions) {
    try {
      this.#path = mkdtempSync(join(parent, "pyralog-"));
    } catch (error) {
      throw unavailable(parent, String(error));
    }
    if (this.#set("memory.max", bytes)) this.#set("memory.swap.max", 0);
    else if (this.#set("memory.limit_in_bytes", bytes)) this.#set("memory.swappiness", 0);
    else {
      this.remove();
      throw unavailable(parent, "its children have no memory controller");
    }
  }

  /** The words before a command that start it inside the group, with the same process id. */
  get wrapper(): readonly string[] {
    return ["sh", "-c", 'echo $$ > "$0" && exec "$@"', join(this.#path, "cgroup.procs")];
  }

  /** Call when its processes have ended. */
  remove(): void {
    rmdirSync(this.#path);
  }

  /** Returns false if the group has no such setting. */
  #set(name: string, value: number): boolean {
    const path = join(this.#path, name);
    if (!existsSync(path)) return false;
    writeFileSync(path, String(value));
    return true;
  }
}

function unavailable(parent: string, reason: string): ScenarioError {
  const advice = "name a control group under /sys/fs/cgroup that you may write to";
  const message = `memory cannot be capped in ${parent}: ${reason}; ${advice}`;
  return new ScenarioError({ code: "CAP_UNAVAILABLE", message });
}
