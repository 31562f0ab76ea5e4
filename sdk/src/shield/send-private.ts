/**
 * Sends each private transfer in its own transaction, signed by a throwaway key. The fee is paid
 * from the pool, and the proof binds the transfer to that key.
 */
import { bytesFromField, publicInputsOf, shieldedWires } from "@pyralog/circuits/notes";
import { defined } from "@pyralog/chain/base";
import { broadcastTx, ClientError, signTx, txHashOf, waitForTx, type FoundTx } from "#client";
import { accountFromSecretKey, loadCrypto } from "#keys";
import { CommandError, type CallContext } from "#context";
import { randomBytes } from "#platform";
import { notFinal } from "#tx";
import { buildSplit, type Made } from "./build-split.ts";
import type { ShieldedPerson } from "./person.ts";
import { proveSplit } from "./prove.ts";
import type { KnownNote } from "./scan.ts";
import type { Synced } from "./sync.ts";

interface Withdrawal {
  readonly to: Uint8Array;
  readonly amount: bigint;
  readonly memo: string;
}

export interface PrivateTransfer {
  readonly spent: readonly KnownNote[];
  readonly made: readonly [Made, Made];
  readonly fee: bigint;
  readonly denom: string;
  /** The amount that leaves the pool, and its recipient. */
  readonly withdrawal?: Withdrawal | undefined;
}

export interface SentPrivately {
  readonly hash: string;
  /** Undefined until the transaction is known to be in a block. */
  readonly found: FoundTx | undefined;
}

const blockTimeoutMs = 60_000;

/** @throws CommandError `PROOF_FAILED`, `TX_FAILED`, `NOT_FINAL` */
export async function sendPrivately(
  context: CallContext,
  work: {
    readonly transfer: PrivateTransfer;
    readonly person: ShieldedPerson;
    readonly synced: Synced;
    readonly isAwaited: boolean;
  },
): Promise<SentPrivately> {
  const { transfer, person, synced, isAwaited } = work;
  const { chain } = person;
  const crypto = await loadCrypto();
  const once = accountFromSecretKey(randomBytes(32), crypto);
  const { fee, denom, withdrawal } = transfer;
  const receiver = withdrawal?.to ?? new Uint8Array(0);
  const { split, outputs } = buildSplit(
    {
      ...transfer,
      chainId: chain.chainId,
      sender: once.address,
      receiver,
      enters: 0n,
      leaves: withdrawal?.amount ?? 0n,
    },
    { ...person, scan: synced.scan },
  );
  const proof = await proveSplit(context, { split, pool: synced.pool });
  const { transferWire } = shieldedWires;
  const value = transferWire.encode({
    sender: context.spelled(once.address, chain.prefix).address,
    receiver: withdrawal === undefined ? "" : context.spelled(receiver, chain.prefix).address,
    amount: split.leaves.toString(),
    ...shownOf(publicInputsOf(split)),
    outputs: outputs.map(outputToWire),
    proof,
  });
  const tx = signTx(
    {
      messages: [{ typeUrl: `/${transferWire.name}`, value }],
      memo: withdrawal?.memo ?? "",
      fee: [{ denom, amount: fee }],
      gasLimit: synced.pool.gas,
      sequence: 0n,
      publicKey: once.publicKey,
    },
    { secretKey: once.secretKey, chainId: chain.chainId, accountNumber: 0n, crypto },
  );
  return broadcast(context, { tx, isAwaited });
}

export function shownOf(inputs: readonly bigint[]): {
  readonly anchor: Uint8Array;
  readonly nullifiers: readonly Uint8Array[];
} {
  const [anchor, , , , , first, second] = inputs;
  return { anchor: shown(anchor), nullifiers: [shown(first), shown(second)] };
}

function shown(value: bigint | undefined): Uint8Array {
  return bytesFromField(defined(value, "a statement shows ten numbers"));
}

export function outputToWire(output: {
  readonly commitment: bigint;
  readonly ciphertext: Uint8Array;
}): { readonly commitment: Uint8Array; readonly ciphertext: Uint8Array } {
  return { commitment: bytesFromField(output.commitment), ciphertext: output.ciphertext };
}

async function broadcast(
  { rpc }: CallContext,
  { tx, isAwaited }: { readonly tx: Uint8Array; readonly isAwaited: boolean },
): Promise<SentPrivately> {
  const hash = txHashOf(tx);
  try {
    await broadcastTx(rpc, { tx, mode: "sync" });
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    if (error.code === "TX_REFUSED") throw refused(hash, error);
    if (error.code !== "ANSWER_LOST") throw error;
    if (!isAwaited) throw notFinal(hash, "the node did not answer, and may have it all the same");
  }
  if (!isAwaited) return { hash, found: undefined };
  const found = await waitForTx(rpc, { hash, timeoutMs: blockTimeoutMs, hasAnswered: true });
  if (found === undefined) throw notFinal(hash, `no block holds ${hash} after 60 s`);
  if (found.code === 0) return { hash, found };
  const message = `the transfer failed in block ${found.height}: ${found.log}`;
  throw new CommandError({ code: "TX_FAILED", message, facts: { hash } });
}

function refused(hash: string, error: ClientError): CommandError {
  const remedy = /nullifier|spent/i.test(error.message)
    ? "another transfer of yours spends the same notes; wait for its block, then try again"
    : "nothing was paid";
  return new CommandError({
    code: "TX_FAILED",
    message: `the node did not take the transfer: ${error.message}; ${remedy}`,
    facts: { hash, ...error.facts },
    cause: error,
  });
}
