/**
 * Keeps tokens that are in use alive. Uses go through the log, so that every member and a restarted
 * one know of them. Until a use is committed this member remembers it, which also covers the time
 * without a leader.
 */
import { ClusterError } from "#cluster/mvcc";
import { tokenLimits } from "#cluster/auth";
import type { ClusterBackend } from "#cluster/machine";
import { inTime } from "./request-timeout.ts";

export class TokenRenewals {
  readonly #backend: ClusterBackend;
  readonly #report: (tokens: readonly string[]) => void;
  /** Uncommitted token uses. Bounded, because only valid tokens are added. */
  readonly #pending = new Map<string, number>();
  #isProposing = false;
  #hasNewUses = false;

  /** `report` gets each batch of tokens that are in use. */
  constructor(backend: ClusterBackend, report: (tokens: readonly string[]) => void) {
    this.#report = report;
    this.#backend = backend;
  }

  /** Returns the token's user and renews the token, or undefined if it is unknown or expired. */
  use(token: string, nowSecond: number): string | undefined {
    const known = this.#backend.machine.auth.token(token);
    if (known === undefined) return undefined;
    const usedSecond = Math.max(known.usedSecond, this.#pending.get(token) ?? 0);
    if (usedSecond + tokenLimits.ageSecondsMax < nowSecond) return undefined;
    if (usedSecond < nowSecond) {
      this.#pending.set(token, nowSecond + tokenLimits.renewalSeconds);
      this.#hasNewUses = true;
      if (!this.#isProposing) void this.#proposeAll();
    }
    return known.user;
  }

  /** Proposes one entry at a time, batching the uses recorded in between. */
  async #proposeAll(): Promise<void> {
    this.#isProposing = true;
    while (this.#hasNewUses) {
      this.#hasNewUses = false;
      const uses = [...this.#pending].map(([token, second]) => ({ token, second }));
      this.#report(uses.map(({ token }) => token));
      try {
        await inTime(this.#backend.propose({ authTokensUsed: { uses } }));
      } catch (error) {
        // The uses stay pending, and are retried with the next proposal.
        if (!(error instanceof ClusterError)) throw error;
      }
      this.#forgetCommitted();
    }
    this.#isProposing = false;
  }

  #forgetCommitted(): void {
    for (const [token, second] of this.#pending) {
      const known = this.#backend.machine.auth.token(token);
      if (known === undefined || known.usedSecond >= second) this.#pending.delete(token);
    }
  }
}
