/** `pyralog-network/actors`: durable actors on a cluster, or on any etcd. */
import {
  ActorClient,
  ActorWorker,
  Layout,
  Store,
  type ActorReference,
  type ActorType,
  type DeadLetter,
  type WorkerOptions,
} from "#actors";
import { endpointsIn, type DataOptions } from "./data.ts";

export type * from "../actors/types.ts";

export interface ActorsOptions extends Pick<DataOptions, "user" | "tls"> {
  /** Data ports of one cluster: `HOST:PORT`, or `https://HOST:PORT`. */
  readonly endpoints: readonly string[];
  /** Prefix of all keys; `/actors/` by default. */
  readonly prefix?: string;
}

export interface Actors {
  get(type: string, id: string): ActorReference;
  /** Hosts these types in this process, as `pyralog actors run` does. */
  run(
    types: Readonly<Record<string, ActorType>>,
    options?: WorkerOptions,
  ): Promise<{
    stop(): Promise<void>;
    /** Resolves after `stop`. Rejects if the worker stops because its shard was removed. */
    readonly ended: Promise<void>;
  }>;
  deadLetters(): AsyncIterable<DeadLetter>;
  /** Moves a dead letter back into its mailbox; false if it is gone. */
  retry(letter: DeadLetter): Promise<boolean>;
  /** Stops the workers of `run` too. */
  close(): Promise<void>;
}

/** An identity function that gives the handlers their types. */
export function defineActor<State>(definition: ActorType<State>): ActorType<State> {
  return definition;
}

export async function connectActors(options: ActorsOptions): Promise<Actors> {
  const layout = new Layout(options.prefix);
  const store = new Store({ ...options, endpoints: endpointsIn(options) });
  await store.get(layout.workers()).catch((error: unknown) => {
    store.close();
    throw error;
  });
  const client = new ActorClient(store, layout);
  const workers: ActorWorker[] = [];
  return {
    get: (type, id) => client.get(type, id),
    async run(types, given = {}) {
      const worker = new ActorWorker({ store, layout, types, options: given });
      workers.push(worker);
      await worker.start();
      return { stop: () => worker.stop(), ended: worker.ended };
    },
    deadLetters: () => client.deadLetters(),
    retry: (letter) => client.retry(letter),
    async close() {
      await Promise.all(workers.map((worker) => worker.stop()));
      client.close();
      store.close();
    },
  };
}
