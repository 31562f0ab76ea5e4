/**
 * One block's cross-cluster events. They are read from only the block and its stored results, so a
 * cluster that was offline can replay old heights. The encrypted parts come from the transactions
 * themselves.
 */
import { defined } from "#base";
import { authz, txBodyWire, txRawWire, type Any } from "#codec";
import { bytesFromBech32 } from "#crypto";
import { createAddress, type Address, type ChainEvent, type TxResult } from "#types";
import { eventTypes } from "./events.ts";
import { submitShieldedWire, submitWire, type ShieldedPayment } from "./wire.ts";

export interface HeightEvents {
  readonly height: bigint;
  /** One for each part. */
  readonly submitted: readonly SubmittedPart[];
  readonly answered: readonly {
    readonly id: bigint;
    /** The cluster's operator address. */
    readonly cluster: Address;
    readonly isYes: boolean;
  }[];
  readonly decided: readonly { readonly id: bigint; readonly isCommitted: boolean }[];
}

interface SubmittedPart {
  readonly id: bigint;
  readonly sender: Address;
  /** The cluster's operator address. */
  readonly cluster: Address;
  readonly sealed: Uint8Array;
  /** The last height at which it may be decided. */
  readonly deadline: bigint;
  /** Present if the transaction has a shielded payment. */
  readonly shielded?: {
    readonly outputs: ShieldedPayment["outputs"];
    /** Whether the transaction has no other part. */
    readonly isOnlyPart: boolean;
  };
}

const shieldedUrl = `/${submitShieldedWire.name}`;

export function readHeightEvents(block: {
  readonly height: bigint;
  readonly txs: readonly Uint8Array[];
  readonly results: readonly Pick<TxResult, "events">[];
  /** The BeginBlock and EndBlock events. */
  readonly events: readonly ChainEvent[];
}): HeightEvents {
  const { height, txs, results } = block;
  const all = [...results.flatMap(({ events }) => events), ...block.events];
  return {
    height,
    submitted: results.flatMap(({ events }, index) =>
      partsOf(ofType(events, eventTypes.submit), txs[index]),
    ),
    answered: ofType(all, eventTypes.answer).map((event) => ({
      id: BigInt(attribute(event, "id")),
      cluster: addressOf(attribute(event, "cluster")),
      isYes: attribute(event, "answer") === "yes",
    })),
    decided: ofType(all, eventTypes.decide).map((event) => ({
      id: BigInt(attribute(event, "id")),
      isCommitted: attribute(event, "outcome") === "committed",
    })),
  };
}

function ofType(events: readonly ChainEvent[], type: string): readonly ChainEvent[] {
  return events.filter((event) => event.type === type);
}

/** Reads the parts from a transaction's submissions, which each emitted one event, in order. */
function partsOf(
  events: readonly ChainEvent[],
  tx: Uint8Array | undefined,
): readonly SubmittedPart[] {
  if (events.length === 0) return [];
  const { bodyBytes } = txRawWire.decode(defined(tx, "a result has its transaction"));
  const submissions = submissionsIn(txBodyWire.decode(bodyBytes).messages);
  return events.flatMap((event, index) => {
    const message = defined(submissions[index], "a submission stands in its transaction");
    const { sender, parts, deadline, shieldedPayment } = submitShieldedWire.decode(message.value);
    const shielded = { outputs: shieldedPayment.outputs, isOnlyPart: parts.length === 1 };
    return parts.map(({ cluster, sealed }) => ({
      id: BigInt(attribute(event, "id")),
      sender: addressOf(sender),
      cluster: addressOf(cluster),
      sealed,
      deadline,
      ...(message.typeUrl === shieldedUrl ? { shielded } : {}),
    }));
  });
}

/** Includes those inside `MsgExec`, whose sender is the granter and not the signer. */
function submissionsIn(messages: readonly Any[]): readonly Any[] {
  return messages.flatMap((message) => {
    if (message.typeUrl === `/${submitWire.name}` || message.typeUrl === shieldedUrl)
      return [message];
    const isExec = message.typeUrl === `/${authz.msgExecWire.name}`;
    return isExec ? submissionsIn(authz.msgExecWire.decode(message.value).msgs) : [];
  });
}

function attribute({ type, attributes }: ChainEvent, key: string): string {
  const found = attributes.find((each) => each.key === key);
  return defined(found, `${type} says its ${key}`).value;
}

function addressOf(text: string): Address {
  return createAddress(bytesFromBech32(text).bytes);
}
