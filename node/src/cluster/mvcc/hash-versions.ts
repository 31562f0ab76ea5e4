/** A checksum of all versions at a revision, to detect divergence. It does not block writes. */
import { latin1FromBytes, ok, refused, type Result, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { checksum } from "@pyralog/chain/merkle";
import { ClusterError } from "./errors.ts";
import { checkRevision } from "./read-range.ts";
import { headerBytes, recordsIn } from "./version-records.ts";
import type { Versions } from "./versions.ts";

export interface KvHash {
  /** 32 bits. */
  readonly hash: number;
  readonly compactRevision: number;
  readonly hashRevision: number;
}

const bytesPerStep = 64 * 1024;

/**
 * Revision zero means the current one. A concurrent compaction or purge restarts the hash.
 * @yields between blocks
 */
export function* hashVersions(
  versions: Versions,
  revision: bigint,
): Work<Result<KvHash, ClusterError>> {
  const error = checkRevision(versions, revision);
  if (error !== undefined) return refused(error);
  let hashRevision = revision > 0n ? Number(revision) : versions.revision;
  for (;;) {
    while (versions.purgedRevision > versions.revision) yield;
    const { compactRevision, purgedRevision } = versions;
    if (revision <= 0n && hashRevision < purgedRevision) hashRevision = versions.revision;
    if (hashRevision < Math.max(compactRevision, purgedRevision)) {
      return refused(new ClusterError("REVISION_COMPACTED"));
    }
    const hash = yield* sumAll(versions, hashRevision);
    if (hash !== undefined) return ok({ hash, compactRevision, hashRevision });
  }
}

/**
 * Returns undefined if a compaction or a purge has come between.
 * @yields between blocks
 */
function* sumAll(versions: Versions, hashRevision: number): Work<number | undefined> {
  const { compactRevision, purgedRevision } = versions;
  let [hash, bytes] = [0, 0];
  for (const block of versions.blocksUntil(hashRevision)) {
    hash = (hash + sumOf(versions, { block: block.bytes, hashRevision })) >>> 0;
    bytes += block.bytes.length;
    const fetched = versions.storage.prefetch.blocksAfter(block);
    if (fetched === undefined && bytes < bytesPerStep && !versions.cache.isPauseDue()) continue;
    bytes = 0;
    yield fetched;
    if (compactRevision !== versions.compactRevision) return undefined;
    if (purgedRevision !== versions.purgedRevision) return undefined;
  }
  return hash;
}

/** Whether replaced versions have been removed yet makes no difference. */
function sumOf(
  versions: Versions,
  { block, hashRevision }: { readonly block: Uint8Array; readonly hashRevision: number },
): number {
  const { compactRevision, isClean } = versions;
  let sum = 0;
  for (const { main, sub, record } of recordsIn(block)) {
    if (main > hashRevision) break;
    const encoded = record.subarray(headerBytes);
    if (main < compactRevision && !isClean) {
      const name = latin1FromBytes(etcd.keyValueWire.decode(encoded).key);
      const kept = versions.history(name)?.at(compactRevision);
      if (kept?.main !== main || kept.sub !== sub) continue;
    }
    sum += checksum(encoded);
  }
  return sum;
}
