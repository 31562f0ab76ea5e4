/** A session's transaction block. Nothing is written, so only settings can be rolled back. */
import { defined } from "@pyralog/chain/base";
import { postgresLimits as limits } from "../limits.ts";
import { PostgresError } from "../postgres-error.ts";
import type { Assignment } from "./commands.ts";
import { withSetting, type Settings } from "./settings.ts";

interface State {
  readonly current: Settings;
  /** Without the effects of `SET LOCAL`. */
  readonly lasting: Settings;
}

const nameLengthMax = 63;

export class Transaction {
  /** As ReadyForQuery reports it: idle, in a transaction, or in a failed one. */
  status: "I" | "T" | "E" = "I";
  readonly #initial: Settings;
  #state: State;
  #atBegin: Settings;
  readonly #savepoints: { readonly name: string; readonly state: State }[] = [];

  constructor(initial: Settings) {
    this.#initial = initial;
    this.#atBegin = initial;
    this.#state = { current: initial, lasting: initial };
  }

  get settings(): Settings {
    return this.#state.current;
  }

  setting(key: string): string {
    return this.settings.get(key) ?? "";
  }

  /** @throws PostgresError */
  set(assignments: readonly Assignment[], isLocal: boolean): void {
    let { current, lasting } = this.#state;
    for (const { name, value = this.#initial.get(name) ?? "" } of assignments) {
      current = withSetting(current, [name, value]);
      if (!isLocal) lasting = withSetting(lasting, [name, value]);
    }
    this.#state = { current: this.status === "I" ? lasting : current, lasting };
  }

  resetAll(): void {
    this.#state = { current: this.#initial, lasting: this.#initial };
  }

  begin(): void {
    this.status = "T";
    this.#atBegin = this.settings;
    const value = this.setting("default_transaction_isolation");
    this.set([{ name: "transaction_isolation", value }], true);
  }

  end(isCommit: boolean): void {
    const settings = isCommit || this.status === "I" ? this.#state.lasting : this.#atBegin;
    this.#state = { current: settings, lasting: settings };
    this.#savepoints.length = 0;
    this.status = "I";
  }

  fail(): void {
    if (this.status === "T") this.status = "E";
  }

  save(name: string): void {
    this.assertOpen("SAVEPOINT");
    if (this.#savepoints.length >= limits.savepointsMax) {
      const message = `a transaction has at most ${limits.savepointsMax} savepoints`;
      throw new PostgresError("programLimitExceeded", message);
    }
    this.#savepoints.push({ name: name.slice(0, nameLengthMax), state: this.#state });
  }

  release(name: string): void {
    this.assertOpen("RELEASE SAVEPOINT");
    this.#savepoints.length = this.#indexOf(name);
  }

  rollBackTo(name: string): void {
    this.assertOpen("ROLLBACK TO SAVEPOINT");
    this.#savepoints.length = this.#indexOf(name) + 1;
    this.#state = defined(this.#savepoints.at(-1), "the savepoint stays").state;
    this.status = "T";
  }

  assertOpen(command: string): void {
    if (this.status !== "I") return;
    const message = `${command} can only be used in transaction blocks`;
    throw new PostgresError("noActiveSqlTransaction", message);
  }

  #indexOf(name: string): number {
    const index = this.#savepoints.findLastIndex(
      (one) => one.name === name.slice(0, nameLengthMax),
    );
    if (index >= 0) return index;
    throw new PostgresError("invalidSavepointSpecification", `savepoint "${name}" does not exist`);
  }
}
