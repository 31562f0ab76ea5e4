/**
 * What time does to a deal, and where its coins go. An audit opens at a block, whose hash is then
 * fixed; the owner reveals a link; the provider proves. Neither can choose the challenge: the
 * provider does not know the link when it proposes, and the owner is bound to it.
 */
import { defined, emptyBytes, type Work } from "#base";
import { timeToWire, type Address } from "#types";
import {
  moduleAddress,
  type ClusterKeeper,
  type CoinKeeper,
  type Context,
  type Store,
} from "#execution";
import { storageLimits } from "./limits.ts";
import {
  dealAt,
  duePrefix,
  findDeal,
  openedKey,
  openedWire,
  payAfter,
  writeDeal,
} from "./records.ts";
import { auditOf } from "./replica.ts";
import { dealStatus, type Deal } from "./wire.ts";

export interface StorageServices {
  readonly coins: CoinKeeper;
  readonly clusters: ClusterKeeper;
  /** Whether the address is a module's account. */
  readonly isBlocked: (address: Address) => boolean;
  readonly isSendEnabled: (store: Store, denom: string) => boolean;
}

export interface Step {
  readonly services: StorageServices;
  readonly deal: Deal;
}

type Outcome = "passed" | "missed" | "unrevealed";

export const escrowAccount: Address = moduleAddress("storage");
export const secondsOf = ({ block }: Context): bigint => timeToWire(block.time).seconds;

/** Until the next audit. A deal that has fallen behind catches up. */
export function waiting(deal: Deal): Deal {
  const dueAt = deal.startedAt + BigInt(auditOf(deal) * deal.terms.periodSeconds);
  return { ...deal, status: dealStatus.active, dueAt, dueHeight: 0n, blockHash: emptyBytes };
}

/** Blocks count too, so that a halt of the chain is nobody's miss. */
export function windowOf(context: Context, { terms }: Deal): Pick<Deal, "dueAt" | "dueHeight"> {
  const seconds = Math.min(terms.periodSeconds, storageLimits.windowSecondsMax);
  return {
    dueAt: secondsOf(context) + BigInt(seconds),
    dueHeight: context.block.height + BigInt(storageLimits.windowBlocks),
  };
}

/** @yields a pause */
export function* advanceDeals(context: Context, services: StorageServices): Work<void> {
  const { store, block } = context;
  const due: Deal[] = [];
  for (const [key] of store.scan({ prefix: duePrefix, keysOnly: true })) {
    const deal = dealAt(store, key);
    if (deal.dueAt > secondsOf(context) || due.push(deal) === storageLimits.stepsPerBlockMax) break;
  }
  const ids: bigint[] = [];
  for (const deal of due.filter(({ dueHeight }) => dueHeight <= block.height)) {
    const done = context.attempt(`storage deal ${deal.id}`, () =>
      lapse(context, { services, deal }),
    );
    if (done.kind === "ok" && deal.status === dealStatus.active) ids.push(deal.id);
    yield undefined;
  }
  if (ids.length > 0) store.write(openedKey, { codec: openedWire, value: { ids } });
}

export function noteBlockHash(store: Store, blockHash: Uint8Array): void {
  const opened = store.read(openedKey, openedWire);
  if (opened === undefined) return;
  store.delete(openedKey);
  for (const id of opened.ids) {
    writeDeal(store, { ...defined(findDeal(store, id), "deals are kept"), blockHash });
  }
}

function lapse(context: Context, step: Step): void {
  const { deal } = step;
  if (deal.status === dealStatus.offered) withdraw(context, step);
  else if (deal.status === dealStatus.revealing) endAudit(context, { ...step, as: "unrevealed" });
  else if (deal.status === dealStatus.proving) endAudit(context, { ...step, as: "missed" });
  else save(context, { ...deal, ...windowOf(context, deal), status: dealStatus.revealing });
}

export function withdraw(context: Context, step: Step): void {
  payOut(context, { ...step, to: "owner", amount: BigInt(step.deal.terms.pay) });
  save(context, { ...step.deal, status: dealStatus.withdrawn });
}

/** A silent owner pays; the pay of a missed audit goes back. */
export function endAudit(context: Context, step: Step & { readonly as: Outcome }): void {
  const { deal, as: outcome } = step;
  const { terms } = deal;
  const audit = auditOf(deal);
  const rest = payAfter(terms, audit);
  const share = payAfter(terms, audit - 1) - rest;
  const isMissed = outcome === "missed";
  payOut(context, { ...step, to: isMissed ? "owner" : "provider", amount: share });
  context.events.emit("storage_audit", { id: String(deal.id), audit: String(audit), outcome });
  const next = waiting({
    ...deal,
    [outcome]: deal[outcome] + 1,
    missedInARow: outcome === "passed" ? 0 : deal.missedInARow + Number(isMissed),
    earned: String(BigInt(deal.earned) + (isMissed ? 0n : share)),
  });
  const collateral = BigInt(terms.collateral);
  if (next.missedInARow >= storageLimits.missesMax) {
    payOut(context, { ...step, to: "owner", amount: rest + collateral });
    save(context, { ...next, status: dealStatus.forfeited });
    // After a last audit that was missed, unpaid ones follow: the data is needed until the end.
  } else if (audit >= terms.audits && !isMissed) {
    payOut(context, { ...step, to: "provider", amount: collateral });
    save(context, { ...next, status: dealStatus.completed });
  } else save(context, next);
}

export function statusName({ status }: Pick<Deal, "status">): string {
  return Object.entries(dealStatus).find(([, number]) => number === status)?.[0] ?? "unknown";
}

export function save(context: Context, deal: Deal): void {
  writeDeal(context.store, deal);
  context.events.emit("storage_deal", { id: String(deal.id), status: statusName(deal) });
}

/** Ignores the bank's send rules: they were checked on entry, and a payout must not fail. */
function payOut(
  context: Context,
  payout: Step & { readonly to: "owner" | "provider"; readonly amount: bigint },
): void {
  const { services, deal, to: party, amount } = payout;
  if (amount === 0n) return;
  const { addresses, chain } = context.block;
  const to = (party === "owner" ? addresses : addresses.operators).require(
    deal.terms[party],
    party,
  );
  const coins = [{ denom: chain.denom, amount }];
  services.coins.transfer(context, { from: escrowAccount, to, coins });
}
