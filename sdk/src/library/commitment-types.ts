export interface CommitRequest {
  /** `""` takes all records. */
  readonly prefix: string;
  /** Stores the proving data, which cannot be rebuilt: back it up. It may be a wallet's home. */
  readonly directory: string;
  /** The cluster's `host:port`; several are separated by commas. */
  readonly endpoint: string;
  /** Defaults to the current one. */
  readonly revision?: bigint;
  readonly user?: { readonly name: string; readonly password: string };
  /** Paths of PEM files. Any of them turns TLS on. */
  readonly caFile?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
}

export interface Commitment {
  /** In hexadecimal. */
  readonly root: string;
  readonly revision: bigint;
  /** The number of records. */
  readonly count: number;
}

/** Without `root` or `revision`, the newest final commitment that covers the key is taken. */
export interface ProveRequest {
  readonly key: string | Uint8Array;
  /** As given to `commit`. */
  readonly directory: string;
  readonly root?: string;
  readonly revision?: bigint;
}

/** Plain JSON, the same as in the files of `pyralog data prove` and `verify`. */
export type RecordProof = Readonly<Record<string, unknown>>;

export interface VerifiedRecord extends Commitment {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly prefix: Uint8Array;
  /** Who committed. Check that it is the account you expect. */
  readonly owner: string;
  /** The block that holds the commitment, and its time as ISO 8601. */
  readonly height: number;
  readonly time: string;
}
