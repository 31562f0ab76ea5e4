/**
 * The registered workers, and which of them a bucket belongs to: the one with the highest hash of
 * both names. If a message there has asked for a method, only workers with that method count.
 */
import { hash } from "node:crypto";
import { encoded } from "./layout.ts";
import type { Entry } from "./store.ts";
import type { ActorType } from "./types.ts";

interface Listed {
  readonly key: string;
  readonly words: ReadonlySet<string>;
}

/** For each type: `TYPE`, `TYPE/` to say that methods are listed, and each `TYPE/METHOD`. */
export function registrationOf(types: ReadonlyMap<string, ActorType>): string {
  const words = [...types].flatMap(([type, { on }]) => [
    encoded(type),
    ...["", ...Object.getOwnPropertyNames(on)].map((method) => wordOf(type, method)),
  ]);
  return words.join(" ");
}

export class Roster {
  readonly #type: string;
  readonly #hosts: readonly Listed[];
  /** Workers of earlier releases list no methods, and assign buckets by the hash alone. */
  readonly #listsMethods: boolean;

  constructor(workers: readonly Entry[], type: string) {
    this.#type = type;
    this.#hosts = workers
      .map(({ key, value }) => ({ key, words: new Set(value.split(" ")) }))
      .filter(({ words }) => words.has(encoded(type)));
    this.#listsMethods = this.#hosts.every(({ words }) => words.has(wordOf(type, "")));
  }

  /** Whether a bucket can move to a worker with this method. */
  offers(method: string): boolean {
    return this.#hostsWith(method).length > 0;
  }

  /** The key of the worker that should own the bucket. */
  winnerOf(bucket: string, wanted: string | undefined): string | undefined {
    const able = wanted === undefined ? [] : this.#hostsWith(wanted);
    const hosts = able.length > 0 ? able : this.#hosts;
    const scores = hosts.map(({ key }) => hash("sha1", bucket + key) + key);
    return scores.toSorted().at(-1);
  }

  #hostsWith(method: string): readonly Listed[] {
    const word = wordOf(this.#type, method);
    return this.#listsMethods ? this.#hosts.filter(({ words }) => words.has(word)) : [];
  }
}

function wordOf(type: string, method: string): string {
  return `${encoded(type)}/${encodeURIComponent(method.toWellFormed())}`;
}
