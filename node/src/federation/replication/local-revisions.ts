/**
 * Revisions stay local to each cluster. For a write that a passive copy forwards, its compares go
 * out as views of the keys, and the keys in its response come back with local revisions.
 */
import { equalBytes, latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { KeyValueMachine } from "#cluster/machine";
import { ClusterError } from "#cluster/mvcc";
import { comparesOf, isRevisionCompare, operationsOf, type KeyView } from "#cluster/replicas";

/** This many of a key's last versions are searched for the value that the home returned. */
const versionsSearched = 8;

/** @throws ClusterError if the request has a local revision that cannot be translated */
export function viewsOf(
  machine: KeyValueMachine,
  txn: etcd.TxnRequest | undefined,
): readonly KeyView[] {
  const compares = comparesOf(txn).filter(isRevisionCompare);
  const ranges = operationsOf(txn).flatMap(({ requestRange }) => requestRange ?? []);
  if (
    !compares.every((one) => isTranslatable(one, machine.revision)) ||
    ranges.some(namesRevision)
  ) {
    throw new ClusterError("REPLICA_REVISION");
  }
  const keys = new Map(compares.map(({ key }) => [latin1FromBytes(key), key]));
  return [...keys.values()].map((key) => machine.replicas.viewOf(key));
}

function isTranslatable(compare: etcd.Compare, revision: number): boolean {
  const { target, result, rangeEnd, modRevision } = compare;
  if (rangeEnd.length > 0 || target === etcd.compareTarget.create) return false;
  const { equal, notEqual, less } = etcd.compareResult;
  if (result === equal || result === notEqual) return true;
  // For a write that has not arrived yet, we only know that its revision will be later.
  const bound = result === less ? revision + 1 : revision;
  return target === etcd.compareTarget.mod && modRevision <= bound;
}

function namesRevision(range: etcd.RangeRequest): boolean {
  const { revision, minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = range;
  const named = [revision, minModRevision, maxModRevision, minCreateRevision, maxCreateRevision];
  return named.some((one) => one > 0n);
}

export class LocalRevisions {
  readonly #machine: KeyValueMachine;

  constructor(machine: KeyValueMachine) {
    this.#machine = machine;
  }

  put(response: etcd.PutResponse): etcd.PutResponse {
    const { header, prevKv } = response;
    return { header: this.#header(header), prevKv: prevKv && this.#keyValue(prevKv, 1) };
  }

  deleteRange(response: etcd.DeleteRangeResponse): etcd.DeleteRangeResponse {
    const prevKvs = response.prevKvs.map((one) => this.#keyValue(one, 1));
    return { ...response, header: this.#header(response.header), prevKvs };
  }

  txn(response: etcd.TxnResponse): etcd.TxnResponse {
    const responses = response.responses.map(
      ({ responseRange, responsePut, responseDeleteRange, responseTxn }): etcd.ResponseOp => ({
        responseRange: responseRange && {
          ...responseRange,
          header: this.#header(responseRange.header),
          kvs: responseRange.kvs.map((one) => this.#keyValue(one, 0)),
        },
        responsePut: responsePut && this.put(responsePut),
        responseDeleteRange: responseDeleteRange && this.deleteRange(responseDeleteRange),
        responseTxn: responseTxn && this.txn(responseTxn),
      }),
    );
    return { ...response, header: this.#header(response.header), responses };
  }

  #header(header: etcd.ResponseHeader | undefined): etcd.ResponseHeader | undefined {
    if (header === undefined || header.revision === 0n) return header;
    return { ...header, revision: BigInt(this.#machine.revision) };
  }

  /** The revisions are −1, which no compare matches, if no local version has the value. */
  #keyValue(theirs: etcd.KeyValue, newerCount: number): etcd.KeyValue {
    const recent = this.#machine.replicas.recentOf(latin1FromBytes(theirs.key), versionsSearched);
    const ours = recent
      .slice(newerCount)
      .find((one) => one !== undefined && equalBytes(one.value, theirs.value));
    return ours ?? { ...theirs, createRevision: -1n, modRevision: -1n, version: -1n, lease: 0n };
  }
}
