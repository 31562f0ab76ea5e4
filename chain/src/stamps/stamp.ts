/**
 * A request stamp: `CHALLENGE.BITS.DIGEST.NONCE`. It names the request's digest, so a server checks
 * the work before it reads the body. It declares its bits, so a lucky hash earns no priority.
 */
import { blake3 } from "@noble/hashes/blake3.js";
import { bytesFromText, hexFromBytes } from "#base";
import { solveWork, workBits, type Search } from "./work.ts";

export const stampHeader = "x-pyralog-stamp";
/** The HTTP status of a refusal that carries a demand. */
export const stampStatus = 429;
/** The most that a node may be set to demand for one call, and that clients solve by default. */
export const stampBitsMax = 22;

export interface Demand {
  readonly challenge: string;
  readonly bits: number;
}

export interface StampedRequest {
  /** Empty for JSON-RPC by POST; otherwise the path without its first slash, and the query. */
  readonly target: string;
  readonly body: string;
}

export interface Stamp extends Demand {
  readonly digest: string;
  readonly nonce: bigint;
}

const challengePattern = /^[0-9a-f]{64}$/;
const stampPattern = /^([0-9a-f]{64})\.([1-9]\d?)\.([0-9a-f]{64})\.(\d{1,19})$/;

export function requestDigest({ target, body }: StampedRequest): string {
  return hexFromBytes(blake3(bytesFromText(`${target}\n${body}`)));
}

export function* solveStamp(demand: Demand, request: StampedRequest): Search<string> {
  const head = headOf({ ...demand, digest: requestDigest(request) });
  return `${head}.${yield* solveWork(subjectOf(head), demand.bits)}`;
}

export function stampFromText(text: string): Stamp | undefined {
  const [, challenge, bits, digest = "", nonce = ""] = stampPattern.exec(text) ?? [];
  if (challenge === undefined) return undefined;
  return { challenge, bits: Number(bits), digest, nonce: BigInt(nonce) };
}

export function hasWork(stamp: Stamp): boolean {
  return workBits(subjectOf(headOf(stamp)), stamp.nonce) >= stamp.bits;
}

/** The demand in the `stamp` field of an untrusted server's refusal, if it is well formed. */
export function demandFromJson(refusal: unknown): Demand | undefined {
  const stamp = fieldOf(refusal, "stamp");
  const [challenge, bits] = [fieldOf(stamp, "challenge"), fieldOf(stamp, "bits")];
  if (typeof challenge !== "string" || !challengePattern.test(challenge)) return undefined;
  return Number.isInteger(bits) && Number(bits) > 0 ? { challenge, bits: Number(bits) } : undefined;
}

function fieldOf(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
}

function headOf({ challenge, bits, digest }: Omit<Stamp, "nonce">): string {
  return `${challenge}.${bits}.${digest}`;
}

function subjectOf(head: string): string {
  return `pyralog.stamp.v1 ${head}`;
}
