/**
 * Verifies the primary server's header and compares it with the witnesses' (CometBFT v0.38
 * light/detector.go). Any disagreement is an error: the user decides which server to drop.
 */
import { defined, equalBytes } from "#base";
import { hashHeader, type Header, type Height } from "#types";
import { LightError } from "./light-error.ts";
import { fetchSignedHeader, type LightBlock, type LightWork } from "./provider.ts";
import { Verifier, type VerifierOptions } from "./verifier.ts";
import { trustLevelDefault, type TrustLevel } from "./verify-header.ts";

export interface LightOptions extends Pick<
  VerifierOptions,
  "trust" | "chainId" | "crypto" | "now"
> {
  /** The primary, then the witnesses. */
  readonly servers: readonly string[];
  /** Nanoseconds; must be shorter than the unbonding time. 168 hours if not given. */
  readonly trustingPeriod?: bigint | undefined;
  /** Nanoseconds; 10 seconds if not given. */
  readonly clockDriftMax?: bigint;
  readonly trustLevel?: TrustLevel;
}

const second = 1_000_000_000n;
/** A witness may be a few blocks behind the primary. */
const witnessAttempts = 10;
const witnessWaitMs = 500;

export class LightClient {
  readonly primary: string;
  readonly witnesses: readonly string[];
  readonly #options: VerifierOptions;
  readonly #verifier: Verifier;

  constructor(options: LightOptions) {
    const [primary, ...others] = options.servers;
    this.primary = defined(primary, "a light client has a server");
    this.witnesses = [...new Set(others)].filter((server) => server !== primary);
    this.#options = {
      ...options,
      trustingPeriod: options.trustingPeriod ?? 168n * 3600n * second,
      clockDriftMax: options.clockDriftMax ?? 10n * second,
      trustLevel: options.trustLevel ?? trustLevelDefault,
    };
    this.#verifier = new Verifier(this.primary, this.#options);
  }

  /**
   * Returns the verified block. If there are witnesses, at least one has confirmed it and none
   * has contradicted it.
   * @yields a request
   */
  *verify(height: Height | "latest"): LightWork<LightBlock> {
    const block = yield* this.#verifier.verify(height);
    if (this.witnesses.length > 0) yield* this.#crossCheck(block.header);
    return block;
  }

  *#crossCheck(header: Header): LightWork<void> {
    for (let attempt = 1; ; attempt++) {
      const failures: LightError[] = [];
      for (const witness of this.witnesses) {
        const failure = yield* failureOf(this.#compare(witness, header));
        if (failure === undefined) continue;
        if (failure.code !== "SERVER_UNAVAILABLE") throw failure;
        failures.push(failure);
      }
      if (failures.length < this.witnesses.length) return;
      if (attempt === witnessAttempts) {
        const reasons = failures.map(({ message }) => message).join("; ");
        const message = `no witness confirms header ${header.height}: ${reasons}`;
        throw new LightError({ code: "WITNESS_UNAVAILABLE", message });
      }
      yield { kind: "wait", ms: witnessWaitMs };
    }
  }

  *#verifyShown(witness: string, shown: Header): LightWork<void> {
    const { header } = yield* new Verifier(witness, this.#options).verify(shown.height);
    if (equalBytes(hashHeader(header), hashHeader(shown))) return;
    throw new LightError({ code: "ANSWER_INVALID", facts: { witness } });
  }

  *#compare(witness: string, header: Header): LightWork<void> {
    const { height } = header;
    const hash = hashHeader(header);
    const shown = yield* fetchSignedHeader(witness, height);
    if (equalBytes(hashHeader(shown.header), hash)) return;
    const failure = yield* failureOf(this.#verifyShown(witness, shown.header));
    const facts = { witness, height };
    const difference = `the witness ${witness} has another header ${height} than ${this.primary}`;
    if (failure === undefined) {
      const message =
        `${difference}, and both verify: validators have signed a fork; ` +
        "trust neither server, and tell the network's operators";
      throw new LightError({ code: "WITNESS_CONFLICT", message, facts });
    }
    const message = `${difference}, and cannot prove it (${failure.code}); use another witness`;
    throw new LightError({ code: "WITNESS_INVALID", message, facts, cause: failure });
  }
}

function* failureOf(work: LightWork<unknown>): LightWork<LightError | undefined> {
  try {
    yield* work;
    return undefined;
  } catch (error) {
    if (error instanceof LightError) return error;
    throw error;
  }
}
