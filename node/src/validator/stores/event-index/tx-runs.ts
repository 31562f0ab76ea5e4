/**
 * Goes through the stored results of one height and notes where each indexed value stands. What a
 * result shares with the one before it was left out when they were packed, and costs nothing here.
 */
import { emptyBytes } from "@pyralog/chain/base";
import type { PackedResults } from "../results/packed-results.ts";
import type { ResultForm } from "../results/result-form.ts";
import type { FormPlaces } from "./form-places.ts";
import type { Fingerprint, RecentRuns } from "./recent-runs.ts";

/** A form, and by the number of each text the run that it is in, or its value between two runs. */
interface SeenForm {
  readonly places: FormPlaces;
  readonly runs: (number | undefined)[];
  readonly values: (Fingerprint | undefined)[];
}

interface TxRunsParts {
  readonly recent: RecentRuns;
  readonly height: number;
  /** In memory that the next call fills again. */
  readonly fingerprintOf: (value: Uint8Array) => Fingerprint;
  readonly placesIn: (form: ResultForm) => FormPlaces;
}

export class TxRuns {
  readonly #parts: TxRunsParts;
  readonly #forms = new Map<ResultForm, SeenForm>();
  /** Numbers of the transactions that failed. */
  readonly failed = new Set<number>();
  #present: SeenForm | undefined;
  #txIndex = 0;

  constructor(parts: TxRunsParts) {
    this.#parts = parts;
  }

  /** Composite keys that any result has. */
  get keys(): ReadonlySet<string> {
    return new Set([...this.#forms.values()].flatMap(({ places }) => places.keys));
  }

  /** The next transactions of the height. */
  add(results: PackedResults): void {
    for (; results.next(); this.#txIndex++) {
      const { form, texts } = results.state;
      const seen = this.#forms.get(form) ?? this.#learn(form);
      if (results.code !== 0) this.failed.add(this.#txIndex);
      const isOther = seen !== this.#present;
      if (isOther) this.#interrupt();
      this.#present = seen;
      for (const number of results.changed) {
        if (seen.places.ofText[number] === undefined) continue;
        this.#change(number, this.#parts.fingerprintOf(texts[number] ?? emptyBytes));
      }
      if (isOther) this.#resume(seen);
    }
  }

  /** Ends the runs: no transaction of the height follows. */
  finish(): void {
    this.#interrupt();
    this.#present = undefined;
  }

  #learn(form: ResultForm): SeenForm {
    const seen = { places: this.#parts.placesIn(form), runs: [], values: [] };
    this.#forms.set(form, seen);
    return seen;
  }

  #change(number: number, value: Fingerprint): void {
    const { recent } = this.#parts;
    const run = this.#present?.runs[number];
    if (run !== undefined) {
      if (recent.isOf(run, value)) return;
      recent.end(run, this.#txIndex);
    }
    this.#begin(number, value);
  }

  #begin(number: number, value: Fingerprint): void {
    const { recent, height } = this.#parts;
    const places = this.#present?.places.ofText[number];
    if (this.#present === undefined || places === undefined) return;
    this.#present.runs[number] = recent.begin(value, { height, firstTx: this.#txIndex, places });
  }

  /** A run is of transactions that follow one another, so one of another form ends it. */
  #interrupt(): void {
    const { recent } = this.#parts;
    for (const [number, run] of this.#present?.runs.entries() ?? []) {
      if (run === undefined || this.#present === undefined) continue;
      recent.end(run, this.#txIndex);
      this.#present.values[number] = recent.fingerprint(run);
      this.#present.runs[number] = undefined;
    }
  }

  /** Texts that did not change while another form came go on. */
  #resume({ runs, values }: SeenForm): void {
    for (const [number, value] of values.entries()) {
      if (value !== undefined && runs[number] === undefined) this.#begin(number, value);
    }
  }
}
