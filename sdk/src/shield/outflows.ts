/**
 * What left the pool from one viewing key's notes. The scan knows how much left with each transfer;
 * the receiver and the split into amount and fee are in the public transaction.
 */
import { fromBigEndian } from "@pyralog/chain/base";
import { authInfoWire, txBodyWire, txRawWire } from "@pyralog/chain/codec";
import { shieldedWires } from "@pyralog/circuits/notes";
import { ClientError, searchTransfers, transferPageSize } from "#client";
import type { CallContext } from "#context";
import { ScanFile } from "./scan-file.ts";
import type { Outflow, PublicSide, Reader, Scan } from "./scan.ts";

const { transferWire } = shieldedWires;

/** Looks up the transactions that the scan lacks, and saves them: a node may prune them later. */
export async function explainOutflows(
  context: CallContext,
  { scan, reader }: { readonly scan: Scan; readonly reader: Reader },
): Promise<readonly Outflow[]> {
  const open = scan.outflows.filter(({ publicSide }) => publicSide === undefined);
  const found = new Map<bigint, PublicSide>();
  for (const page of new Set(open.map(({ index }) => index / transferPageSize))) {
    const sides = await publicSidesOf(context, page);
    for (const { nullifier, amount } of open) {
      const side = sides.get(nullifier);
      // Ignore a node's claim that exceeds the outflow known from the scan.
      if (side !== undefined && side.amount + side.fee <= amount) found.set(nullifier, side);
    }
  }
  if (found.size === 0) return scan.outflows;
  const outflows = scan.outflows.map((outflow) => {
    const publicSide = found.get(outflow.nullifier);
    return publicSide === undefined ? outflow : { ...outflow, publicSide };
  });
  const { chainId } = await context.chain();
  await new ScanFile({ home: context.cacheDirectory, chainId, reader }).save({ ...scan, outflows });
  return outflows;
}

/** By nullifier. */
async function publicSidesOf(
  { rpc, output }: CallContext,
  page: bigint,
): Promise<ReadonlyMap<bigint, PublicSide>> {
  try {
    return new Map((await searchTransfers(rpc, page)).flatMap(sidesIn));
  } catch (error) {
    if (!(error instanceof ClientError && error.code === "RPC_REFUSED")) throw error;
    output.say(`warning: the node does not search transactions: ${error.message}`);
    return new Map();
  }
}

function sidesIn(found: {
  readonly hash: string;
  readonly tx: Uint8Array;
}): readonly (readonly [bigint, PublicSide])[] {
  const { bodyBytes, authInfoBytes } = txRawWire.decode(found.tx);
  const { messages, memo } = txBodyWire.decode(bodyBytes);
  const fee = BigInt(authInfoWire.decode(authInfoBytes).fee?.amount[0]?.amount ?? 0);
  return messages
    .filter(({ typeUrl }) => typeUrl === `/${transferWire.name}`)
    .flatMap(({ value }) => {
      const { receiver: to, amount, nullifiers } = transferWire.decode(value);
      const side = { hash: found.hash, to, amount: BigInt(amount), fee, memo };
      return nullifiers.map((nullifier) => [fromBigEndian(nullifier), side] as const);
    });
}
