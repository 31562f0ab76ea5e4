/** Calls between two threads: each side offers named functions and calls the other's. */
import type { MessagePort, Worker } from "node:worker_threads";

type Functions<Side> = { readonly [Name in keyof Side]: (...values: never[]) => unknown };

type Envelope =
  | {
      readonly kind: "call";
      readonly id: number;
      readonly name: string;
      readonly values: unknown[];
    }
  | { readonly kind: "value"; readonly id: number; readonly value: unknown }
  | { readonly kind: "error"; readonly id: number; readonly message: string };

interface Waiting {
  resolve(value: unknown): void;
  reject(error: Error): void;
}

export class Channel<Remote extends Functions<Remote>> {
  readonly #port: MessagePort | Worker;
  readonly #waiting = new Map<number, Waiting>();
  #nextId = 0;
  #isClosed = false;

  constructor(port: MessagePort | Worker, local: object) {
    this.#port = port;
    port.on("message", (envelope: Envelope) => {
      if (envelope.kind === "call") return void this.#serve(envelope, local);
      const waiting = this.#waiting.get(envelope.id);
      this.#waiting.delete(envelope.id);
      if (envelope.kind === "value") waiting?.resolve(envelope.value);
      else waiting?.reject(new Error(envelope.message));
    });
  }

  /** Arguments and result are copied by structured cloning; of an error only its message is. */
  call<Name extends keyof Remote & string>(
    name: Name,
    ...values: Parameters<Remote[Name]>
  ): Promise<Awaited<ReturnType<Remote[Name]>>> {
    if (this.#isClosed) return Promise.reject(ended());
    const id = this.#nextId++;
    this.#post({ kind: "call", id, name, values });
    return new Promise((resolve, reject) => this.#waiting.set(id, { resolve, reject }));
  }

  /** Rejects the calls that wait, and all later ones. */
  close(): void {
    this.#isClosed = true;
    for (const waiting of this.#waiting.values()) waiting.reject(ended());
    this.#waiting.clear();
  }

  async #serve(
    { id, name, values }: Extract<Envelope, { kind: "call" }>,
    local: object,
  ): Promise<void> {
    try {
      const called: (...values: unknown[]) => unknown = Reflect.get(local, name);
      this.#post({ kind: "value", id, value: await called(...values) });
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      this.#post({ kind: "error", id, message });
    }
  }

  #post(envelope: Envelope): void {
    this.#port.postMessage(envelope);
  }
}

function ended(): Error {
  return new Error("the thread has ended");
}
