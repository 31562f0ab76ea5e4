/** The catalog's process, as the node sees it. PGlite cannot be interrupted, so it is killed. */
import type { ChildProcess } from "node:child_process";
import { forkConfined, memoryOf, sqlLimits } from "#sql";
import { postgresLimits as limits } from "../limits.ts";
import { PostgresError } from "../postgres-error.ts";
import type { CatalogOrder, FromCatalog } from "./messages.ts";

const entry = new URL("./main.ts", import.meta.url);

export class CatalogProcess {
  /** @throws PostgresError */
  readonly ready: Promise<unknown>;
  readonly #child: ChildProcess;
  #failure: PostgresError | undefined;
  #settle: ((outcome: FromCatalog | PostgresError) => void) | undefined;

  constructor() {
    // Optimising the WebAssembly would take longer than all catalog queries.
    this.#child = forkConfined(entry, { flags: ["--liftoff-only"] });
    this.#child.on("message", (message: FromCatalog) => this.#settle?.(message));
    this.#child.once("close", (code, signal) => this.kill(ended(signal ?? `exit code ${code}`)));
    this.#child.on("error", (error) => this.kill(ended(error.message)));
    this.ready = this.#answer(limits.catalogStartMsMax).catch((error: unknown) => {
      this.kill(ended("it did not start"));
      throw error;
    });
  }

  get isAlive(): boolean {
    return this.#failure === undefined;
  }

  /** Only when it is ready, and has answered the last order. @throws PostgresError */
  ask(order: CatalogOrder, timeoutMs: number): Promise<FromCatalog> {
    // After an error the process ends, which gives the reason.
    this.#child.send(order, () => undefined);
    return this.#answer(timeoutMs);
  }

  kill(reason: PostgresError): void {
    this.#failure ??= reason;
    this.#child.kill("SIGKILL");
    this.#settle?.(this.#failure);
  }

  async #answer(timeoutMs: number): Promise<FromCatalog> {
    if (this.#failure !== undefined) throw this.#failure;
    const deadline = setTimeout(() => this.kill(timeExceeded(timeoutMs)), timeoutMs);
    const check = setInterval(() => {
      if (memoryOf(this.#child, "VmRSS") > limits.catalogMemoryBytesMax)
        this.kill(memoryExceeded());
    }, sqlLimits.memoryCheckMs);
    const outcome = await new Promise<FromCatalog | PostgresError>((resolve) => {
      this.#settle = resolve;
    });
    clearTimeout(deadline);
    clearInterval(check);
    if (outcome instanceof PostgresError) throw outcome;
    if (outcome.kind !== "refused") return outcome;
    const error = new PostgresError(outcome, outcome.message).with({ hint: outcome.hint });
    if (outcome.isBroken) this.kill(error);
    throw error;
  }
}

function ended(why: string): PostgresError {
  return new PostgresError("systemError", `the catalog's process ended (${why}); try again`);
}

function timeExceeded(timeoutMs: number): PostgresError {
  const message = `the catalog query was stopped after ${timeoutMs / 1000} s`;
  return new PostgresError("queryCanceled", message);
}

function memoryExceeded(): PostgresError {
  const message = `the catalog query needs more than ${limits.catalogMemoryBytesMax / 2 ** 20} MiB`;
  return new PostgresError("outOfMemory", message);
}
