import { ChainError, type Facts } from "@pyralog/chain/base";

/**
 * The invariants of the chain:
 * - `AGREEMENT` (A): one block per height.
 * - `HEIGHT_SKIPPED` (A): a node decides heights consecutively, even across crashes.
 * - `VALIDITY` (V): a decided block was proposed, is valid, and has only submitted transactions.
 * - `TIME` (V): each block is later than the one before.
 * - `DOUBLE_SIGN` (DS): one signature per key, height, round and kind of message.
 * - `EVIDENCE_TWICE` (E): one misbehaviour is punished once.
 * - `EVIDENCE_LOST` (E): a misbehaviour that an honest node has seen is punished soon.
 * - `UNPUNISHED` (E): a convicted validator loses stake and is jailed.
 * - `HONEST_ACCUSED` (E, ACC): neither evidence nor a fork implicates an honest validator.
 * - `UNACCOUNTABLE` (ACC): a fork implicates at least a third of the power.
 * - `DECISION_LOST` (D): a restarted node still has the decisions that it announced.
 * - `TX_LOST` (D): every node has each committed transaction, at the same height.
 * - `SUPPLY` (S): the sum of all balances is the supply, and neither grows by itself.
 * - `APPLIED_TWICE` (X): a transaction is in at most one block.
 * - `APP_HASH` (H): one application state per height.
 * - `LIVENESS` (L): after the faults end, new heights come within the deadline.
 * - `BOUNDS` (B): no queue and no memory grows beyond its limit.
 * - `QUIESCENCE` (Q): nodes that have caught up store the same bytes.
 *
 * The invariants of a cluster:
 * - `LINEARIZABILITY`: its responses could come from a single machine that never fails.
 * - `STALE_ANSWER`: no response is older than one received before the request.
 * - `WRITE_LOST`: acknowledged writes persist.
 * - `WATCH`: watches deliver every event, once and in order.
 * - `DIVERGED`: members at the same applied index have the same data.
 * - `MEMBER_FAILED`: no member stops by itself.
 * - `ATOMICITY`: a transaction across clusters or shards happens in all of them, once, or in none.
 * - `RESURRECTED`: a replicated key or element must not reappear after its deletion.
 * - `KEY_FIELDS`: a move changes no version and no order of revisions, and reuses no revision.
 * - `LEASE`: a lease ends no sooner than promised, and all its keys go with it at one revision.
 */
export type Invariant =
  | "AGREEMENT"
  | "APP_HASH"
  | "VALIDITY"
  | "TIME"
  | "DOUBLE_SIGN"
  | "EVIDENCE_TWICE"
  | "EVIDENCE_LOST"
  | "UNPUNISHED"
  | "HONEST_ACCUSED"
  | "UNACCOUNTABLE"
  | "APPLIED_TWICE"
  | "HEIGHT_SKIPPED"
  | "DECISION_LOST"
  | "TX_LOST"
  | "LIVENESS"
  | "BOUNDS"
  | "QUIESCENCE"
  | "SUPPLY"
  | "LINEARIZABILITY"
  | "STALE_ANSWER"
  | "WRITE_LOST"
  | "WATCH"
  | "DIVERGED"
  | "MEMBER_FAILED"
  | "RESURRECTED"
  | "KEY_FIELDS"
  | "LEASE"
  | "ATOMICITY";

export class Violation extends ChainError<Invariant> {}

export function violation(code: Invariant, facts: Facts): Violation {
  return new Violation({ code, facts });
}
