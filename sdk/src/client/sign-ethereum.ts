/** Signs an Ethereum transaction (EIP-1559) with the same key as Cosmos transactions. */
import { bytesFromHex, hexFromBytes } from "@pyralog/chain/base";
import type { Crypto } from "@pyralog/chain/crypto";

export interface EthereumDraft {
  /** The EIP-155 chain id, from `ContractTerms`. */
  readonly chainId: bigint;
  readonly gasLimit: bigint;
  /** Maximum price per unit of gas. Any excess over the base fee is paid as well. */
  readonly gasPrice: bigint;
  /** Undefined for contract creation. */
  readonly to: Uint8Array | undefined;
  readonly value: bigint;
  readonly data: Uint8Array;
}

export interface EthereumSigner {
  readonly secretKey: Uint8Array;
  readonly crypto: Crypto;
  /** As `Signer.entropy`: equal transactions get different hashes. */
  readonly entropy: Uint8Array;
  readonly sequence: bigint;
}

export async function signEthereum(
  draft: EthereumDraft,
  signer: EthereumSigner,
): Promise<Uint8Array> {
  const { Signature, SigningKey, Transaction } = await import("./ethers-part.ts");
  const { to, gasPrice, data, ...rest } = draft;
  const { secretKey, crypto, entropy, sequence } = signer;
  const transaction = Transaction.from({
    type: 2,
    ...rest,
    nonce: Number(sequence),
    maxFeePerGas: gasPrice,
    maxPriorityFeePerGas: gasPrice,
    to: to === undefined ? null : hexText(to),
    data: hexText(data),
  });
  const digest = transaction.unsignedHash;
  const signature = hexFromBytes(
    crypto.signSecp256k1Digest({ secretKey, digest: bytesFromHex(digest.slice(2)), entropy }),
  );
  const [r, s] = [`0x${signature.slice(0, 64)}`, `0x${signature.slice(64)}`];
  const own = SigningKey.computePublicKey(secretKey);
  const even = Signature.from({ r, s, yParity: 0 });
  const isEven = SigningKey.recoverPublicKey(digest, even) === own;
  transaction.signature = isEven ? even : Signature.from({ r, s, yParity: 1 });
  return bytesFromHex(transaction.serialized.slice(2));
}

function hexText(bytes: Uint8Array): string {
  return `0x${hexFromBytes(bytes)}`;
}
