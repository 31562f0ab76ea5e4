/** The port to a sign record that several machines share. Only compare-and-swap changes it. */
import type { SignPlace } from "@pyralog/chain/consensus";
import type { SignRevision, SwapResult } from "./sign-store.ts";

/** `unavailable`: no answer in time. The swap may still take effect. */
export type SharedSwapResult = SwapResult | { readonly kind: "unavailable" };

export interface SharedRecord {
  /** Whether this machine should be the one that signs. A hint: safety does not depend on it. */
  readonly leads: boolean;
  /** The height that the operator named at the last recovery; nothing below it is signed. */
  readonly floor: bigint;
  /** Includes every swap that completed anywhere before the call. Undefined if unavailable. */
  read(): Promise<SignRevision | undefined>;
  /** `swapped` only once a majority has the record on disk. */
  swap(swap: { readonly expected: bigint; readonly record: Uint8Array }): Promise<SharedSwapResult>;
  listen(listener: SharedRecordListener): void;
}

export interface SharedRecordListener {
  /** Called when `leads` changes, and several times a second. */
  review(): void;
  /** This record is committed, whichever machine signed it. */
  committed(record: Uint8Array): void;
  /** The key has signed at this step, as a verified vote or another member's file shows. */
  saw(place: SignPlace): void;
}
