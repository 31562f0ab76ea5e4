/** Scans the pool's new transfers page by page, printing progress. */
import { fromBigEndian } from "@pyralog/chain/base";
import { loadPairHash } from "@pyralog/circuits/curve";
import { rootOf, type shieldedWires } from "@pyralog/circuits/notes";
import { ClientError, fetchPool, fetchReservations, fetchTransfers } from "#client";
import { CommandError, type CallContext } from "#context";
import { emptyScan, scanOn, type Reader, type Scan } from "./scan.ts";
import { ScanFile } from "./scan-file.ts";

const pageTransfers = 200;
/** From this many transfers on, the fast hash saves more time than it takes to load. */
const quickTransfersMin = 2_000n;
const sayEveryMs = 2_000;
const saveEveryMs = 10_000;

export interface Synced {
  readonly scan: Scan;
  readonly pool: shieldedWires.Pool;
  /** The pending cross-cluster transaction that has reserved a nullifier. It is never cached. */
  readonly reserved: ReadonlyMap<bigint, bigint>;
}

/** @throws ClientError `ANSWER_MALFORMED` if the node's transfers do not match its root */
export async function syncScan(context: CallContext, reader: Reader): Promise<Synced> {
  const { chainId } = await context.chain();
  const pool = await openPool(context);
  const file = new ScanFile({ home: context.cacheDirectory, chainId, reader });
  const kept = await file.load();
  const from = kept.transfers > pool.anchorTransfers ? emptyScan : kept;
  const work = { file, pool, reader };
  const scan = await readAll(context, { ...work, from });
  const reservations = pool.reservations > 0n ? await fetchReservations(context.rpc) : [];
  const reserved = new Map(
    reservations.flatMap(({ id, nullifiers }) =>
      nullifiers.map((one) => [fromBigEndian(one), id] as const),
    ),
  );
  if (isSound(scan, pool)) return { scan, pool, reserved };
  // The cached scan may be wrong, so rescan from the start before blaming the node.
  const again = from === emptyScan ? scan : await readAll(context, { ...work, from: emptyScan });
  if (isSound(again, pool)) return { scan: again, pool, reserved };
  throw malformed("the node's private transfers do not come to the root that it names");
}

/** @throws CommandError `POOL_CLOSED` */
export async function openPool({ rpc }: CallContext): Promise<shieldedWires.Pool> {
  const pool = await poolOrNothing(rpc);
  if (pool !== undefined && pool.verificationKey !== "") return pool;
  const message = "this chain has no shielded pool yet; `pyralog tx send` pays openly";
  throw new CommandError({ code: "POOL_CLOSED", message });
}

/** Returns undefined if the chain has no shielded module, and so rejects the query. */
async function poolOrNothing(rpc: CallContext["rpc"]): Promise<shieldedWires.Pool | undefined> {
  try {
    return await fetchPool(rpc);
  } catch (error) {
    if (error instanceof ClientError && error.message.includes("unknown query")) return undefined;
    throw error;
  }
}

function isSound({ paths }: Scan, { anchor }: shieldedWires.Pool): boolean {
  return rootOf(paths.frontier) === fromBigEndian(anchor);
}

async function readAll(
  context: CallContext,
  work: {
    readonly file: ScanFile;
    readonly pool: shieldedWires.Pool;
    readonly reader: Reader;
    readonly from: Scan;
  },
): Promise<Scan> {
  const { file, reader, from } = work;
  const end = work.pool.anchorTransfers;
  const hash = end - from.transfers < quickTransfersMin ? undefined : await loadPairHash();
  const began = performance.now();
  let [scan, said, saved] = [from, began, began];
  while (scan.transfers < end) {
    const limit = Number(end - scan.transfers);
    const page = await fetchTransfers(context.rpc, {
      from: scan.transfers,
      limit: Math.min(limit, pageTransfers),
    });
    const isNext = page.every(({ index }, at) => index === scan.transfers + BigInt(at));
    if (page.length === 0 || page.length > limit || !isNext) {
      throw malformed("the node leaves out private transfers");
    }
    scan = scanOn(scan, { transfers: page, reader, hash });
    const now = performance.now();
    if (now - said > sayEveryMs) {
      said = now;
      const seconds = secondsLeft({
        done: scan.transfers - from.transfers,
        left: end - scan.transfers,
        ms: now - began,
      });
      context.output.say(`Read up to height ${scan.height}; about ${seconds} s left.`);
    }
    if (now - saved > saveEveryMs) {
      saved = now;
      await file.save(scan);
    }
  }
  if (scan !== from) await file.save(scan);
  return scan;
}

function secondsLeft(of: {
  readonly done: bigint;
  readonly left: bigint;
  readonly ms: number;
}): number {
  return Math.ceil((Number(of.left) * of.ms) / Number(of.done) / 1000);
}

function malformed(what: string): ClientError {
  const message = `${what}; ask another node with --node URL`;
  return new ClientError({ code: "ANSWER_MALFORMED", message });
}
