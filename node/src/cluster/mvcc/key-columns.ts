/**
 * What is known of each key, by the key's number. Only its name lies in V8's heap: an object for
 * each key would take twice as much again, and every garbage collection would visit it.
 */
import { defined } from "@pyralog/chain/base";
import { noRow } from "./version-rows.ts";

const capacityFirst = 64;

export class KeyColumns {
  /** The row of the newest version; each row names the one before it. */
  newest: Int32Array = new Int32Array(capacityFirst);
  /** Of the newest version: when the key was created, and how often it was written since. */
  created: Float64Array = new Float64Array(capacityFirst);
  /** Zero while the key does not exist. */
  count: Float64Array = new Float64Array(capacityFirst);
  /** The rows of a long history, as far as they were there when its past was last read. */
  readonly listed: Map<number, number[]> = new Map();
  readonly #names: (string | undefined)[] = [];
  readonly #free: number[] = [];

  /** One more than the highest number that was ever given out. */
  get length(): number {
    return this.#names.length;
  }

  /** Returns the number of a key without versions. A number that is free is used again. */
  add(name: string): number {
    const number = this.#free.pop() ?? this.#names.length;
    if (number === this.newest.length) this.#grow();
    this.#names[number] = name;
    this.newest[number] = noRow;
    this.created[number] = 0;
    this.count[number] = 0;
    return number;
  }

  remove(number: number): void {
    this.#names[number] = undefined;
    this.listed.delete(number);
    this.#free.push(number);
  }

  nameOf(number: number): string {
    return defined(this.#names[number], "what a row names is kept");
  }

  isNamed(number: number, name: string): boolean {
    return this.#names[number] === name;
  }

  #grow(): void {
    const { newest, created, count } = this;
    const capacity = 2 * newest.length;
    (this.newest = new Int32Array(capacity)).set(newest);
    (this.created = new Float64Array(capacity)).set(created);
    (this.count = new Float64Array(capacity)).set(count);
  }
}
