/** What is public of a named key. */

export interface PublicPart {
  readonly address: Uint8Array;
  readonly publicKey: Uint8Array;
  /** A development key: its secret is public, so it signs only on development chains. */
  readonly dev: boolean;
}

export interface StoredKey extends PublicPart {
  readonly name: string;
}
