import { isFalseProof, type CheckTxResponse } from "#abci";
import { Allowance } from "#base";
import type { Checking } from "./checks.ts";
import type { MempoolLimits } from "./limits.ts";

/** Beyond so many sources, who has not been heard for longest begins anew. */
const sourcesMax = 4096;

/**
 * Transactions whose proofs are being checked, which takes a thousand times as long as all the
 * rest. Each proof costs its source some of an allowance, and is paid back once the proof holds:
 * who sends false ones soon waits, and everybody else does not.
 */
export class Owing {
  readonly #limits: MempoolLimits;
  readonly #waiting = new Map<string, Checking>();
  readonly #allowances = new Map<string, Allowance>();

  constructor(limits: MempoolLimits) {
    this.#limits = limits;
  }

  /** False where there is no room, or none for its source. */
  add(checking: Checking, { response, nowMs }: Answer): boolean {
    const allowance = this.#allowanceOf(checking.source, nowMs);
    if (this.#waiting.size >= this.#limits.owedTxsMax || !allowance.isLeft(nowMs)) return false;
    // It comes here again where a block has changed what it has to prove.
    if (checking.owes === 0) {
      checking.owes = response.owed?.length ?? 0;
      allowance.spend(checking.owes, nowMs);
    }
    this.#waiting.set(checking.key, checking);
    return true;
  }

  /** It goes on to the application again. */
  take(key: string): Checking | undefined {
    const checking = this.#waiting.get(key);
    this.#waiting.delete(key);
    return checking;
  }

  /** The application's last word on a transaction is there. */
  answered({ source, owes }: Checking, answer: Answer): void {
    if (owes === 0 || isFalseProof(answer.response)) return;
    this.#allowanceOf(source, answer.nowMs).spend(-owes, answer.nowMs);
  }

  #allowanceOf(source: Checking["source"], nowMs: number): Allowance {
    const name = source.kind === "peer" ? `peer ${source.peer}` : `client ${source.address}`;
    const known = this.#allowances.get(name);
    if (known !== undefined) {
      // Who is heard again is the latest again.
      this.#allowances.delete(name);
      this.#allowances.set(name, known);
      return known;
    }
    const { falseProofsPerSecond: perSecond, peerOwedTxsMax, clientOwedTxsMax } = this.#limits;
    const max = source.kind === "peer" ? peerOwedTxsMax : clientOwedTxsMax;
    const allowance = new Allowance({ perSecond, max, nowMs });
    this.#allowances.set(name, allowance);
    const [oldest] = this.#allowances.keys();
    if (this.#allowances.size > sourcesMax && oldest !== undefined) this.#allowances.delete(oldest);
    return allowance;
  }
}

interface Answer {
  readonly response: CheckTxResponse;
  readonly nowMs: number;
}
