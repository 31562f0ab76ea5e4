/** Reads a page of a key's history, and verifies each change against the log's proved anchor. */
import { base64FromBytes, bytesFromBase64, equalBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { checkHistoryProof, HistoryProofError, type HistoryProof } from "@pyralog/chain/history";
import { clustersOf, findAnchored, headOf, type Anchored } from "@pyralog/sdk/anchors";
import { ProvedRpc, VerifyError } from "@pyralog/sdk/verify";
import { rpc } from "../chain/head.ts";
import { Mismatch, verdictOf, verified, type Verdict } from "../chain/verify.ts";
import { ask } from "./etcd.ts";

export interface Changes {
  readonly log: HistoryProof["log"];
  readonly records: readonly etcd.HistoryRecord[];
  /** The cursor of the next page, in base64; empty after the last. */
  readonly next: string;
}

export interface Checked {
  readonly verdict: Verdict;
  readonly anchored: Anchored | undefined;
  /** By entry. Empty unless all anchored entries of the page are verified. */
  readonly proofs: ReadonlyMap<number, HistoryProof>;
}

/** The gateway's JSON leaves out defaults, and has numbers and bytes as strings. */
type Fields = Readonly<Partial<Record<string, string>>>;
interface Answer {
  readonly logs?: readonly Fields[];
  readonly records?: readonly (Fields & { readonly entry?: Fields })[];
  readonly next?: string;
  readonly proof?: { readonly path?: readonly string[] };
}

const pageChanges = 20;
const bytes = (base64 = ""): Uint8Array => bytesFromBase64(base64);
const whole = (digits = "0"): number => Number(digits);

export async function fetchChanges(key: string, cursor: string): Promise<Changes> {
  const answer = await ask<Answer>("history/changes", { key, cursor, limit: pageChanges });
  const { ID: id, prefix, nonce } = answer.logs?.[0] ?? {};
  const records = (answer.records ?? []).map(({ index, entry = {}, salt, value }) => ({
    index: whole(index),
    entry: entryFrom(entry),
    salt: bytes(salt),
    value: bytes(value),
  }));
  if (!records.every(({ entry }) => equalBytes(entry.key, bytes(key)))) {
    throw new Error("The cluster answered with the changes of another key.");
  }
  const log = { id: bytes(id), prefix: bytes(prefix), nonce: bytes(nonce) };
  return { log, records, next: answer.next ?? "" };
}

function entryFrom(json: Fields): etcd.HistoryEntry {
  const { kind = "", origin = "", source = "", user = "" } = json;
  const when = { revision: whole(json["revision"]), timeMs: whole(json["time_ms"]) };
  const [key, commitment] = [bytes(json["key"]), bytes(json["commitment"])];
  return { kind, key, ...when, origin, source, user, commitment };
}

export async function checkChanges(changes: Changes): Promise<Checked> {
  const { id } = changes.log;
  let anchored: Anchored | undefined;
  let proofs: readonly HistoryProof[] = [];
  const verdict = await verdictOf(async () => {
    const [cluster, other] = await clustersOf(rpc(), id);
    if (other !== undefined) {
      throw new Error("Several clusters anchor this log. Use `pyralog history audit --cluster`.");
    }
    const proved = new ProvedRpc(rpc(), await verified("latest"));
    anchored = await (cluster === undefined
      ? undefined
      : findAnchored(proved, { id, cluster }).catch(asMismatch));
    if (anchored === undefined) throw new Error("The chain has no anchor of this log yet.");
    proofs = await proveAll(changes, anchored).catch(asMismatch);
    if (proofs.length === 0) throw new Error("None of these changes is anchored yet.");
    return "Each anchored change";
  });
  return { verdict, anchored, proofs: new Map(proofs.map((one) => [one.record.index, one])) };
}

async function proveAll(
  { log, records }: Changes,
  anchored: Anchored,
): Promise<readonly HistoryProof[]> {
  const { anchor, size, root } = headOf(anchored.log);
  const prove = async (record: etcd.HistoryRecord): Promise<HistoryProof> => {
    const asked = { key: base64FromBytes(record.entry.key), index: record.index, size };
    const path = ((await ask<Answer>("history/inclusion", asked)).proof?.path ?? []).map((hash) =>
      bytes(hash),
    );
    const proof = { log, record, head: { size, root }, path, anchor };
    checkHistoryProof(proof);
    return proof;
  };
  const now = (
    await ask<Answer>("history/head", { key: base64FromBytes(records[0]?.entry.key ?? log.prefix) })
  ).logs?.[0];
  if (whole(now?.["size"]) < size) throw new Mismatch("The log is shorter than its anchored head.");
  return Promise.all(records.filter(({ index }) => index < size).map(prove));
}

function asMismatch(error: unknown): never {
  if (error instanceof HistoryProofError) {
    throw new Mismatch("The cluster shows another history than it has anchored.");
  }
  const isFalse = error instanceof VerifyError && error.message.includes("does not match");
  throw isFalse ? new Mismatch("The node's proof does not match the verified header.") : error;
}
