import { bytesFromText, concatBytes } from "@pyralog/chain/base";
import {
  authInfoWire,
  signDocWire,
  signMode,
  txBodyWire,
  txRawWire,
  type Any,
} from "@pyralog/chain/codec";
import {
  ed25519Address,
  nativeBls,
  secp256k1Address,
  sha256,
  type BlsKey,
  type Crypto,
} from "@pyralog/chain/crypto";
import { accountKeyToAny, Addresses } from "@pyralog/chain/execution";
import { checkpointSignBytes, checkpointWires, possessionSignBytes } from "@pyralog/chain/finality";
import { createAddress, type Address } from "@pyralog/chain/types";
import type { Checkpoint } from "./records.ts";
import { gasLimit, registrationSignBytes } from "./registration.ts";

const { msgRegisterKeyWire, msgSignCheckpointWire } = checkpointWires;

interface Validating {
  /** The consensus key's seed. */
  readonly secretKey: Uint8Array;
  readonly crypto: Crypto;
  readonly chainId: string;
  readonly bech32Prefix: string;
}

/**
 * A validator's BLS key and sender key, and the transactions that they sign. Both derive from the
 * consensus key, so every failover member and every restored home has them.
 */
export class CheckpointKeys {
  readonly address: Address;
  readonly consensusAddress: string;
  readonly #validating: Validating;
  readonly #senderSecret: Uint8Array;
  readonly #senderKey: Uint8Array;
  readonly #sender: string;
  #blsKey: BlsKey | undefined;

  constructor(validating: Validating) {
    const { secretKey, crypto } = validating;
    const addresses = new Addresses(validating.bech32Prefix);
    this.#validating = validating;
    this.address = createAddress(ed25519Address(crypto.ed25519PublicKey(secretKey)));
    this.consensusAddress = addresses.validators.text(this.address);
    this.#senderSecret = this.#derive("sender");
    this.#senderKey = crypto.secp256k1PublicKey(this.#senderSecret);
    this.#sender = addresses.text(createAddress(secp256k1Address(this.#senderKey)));
  }

  registration(): Any {
    const { secretKey, crypto, chainId } = this.#validating;
    const { publicKey } = this.#bls;
    const sender = this.#sender;
    const message = registrationSignBytes({ chainId, sender, publicKey });
    const value = msgRegisterKeyWire.encode({
      sender,
      consensusAddress: this.consensusAddress,
      publicKey,
      proofOfPossession: this.#bls.sign(possessionSignBytes(publicKey)),
      consensusSignature: crypto.signEd25519({ secretKey, message }),
    });
    return { typeUrl: `/${msgRegisterKeyWire.name}`, value };
  }

  /** The checkpoint must come from this node's own committed state. */
  signature(checkpoint: Checkpoint): Any {
    const { chainId } = this.#validating;
    const value = msgSignCheckpointWire.encode({
      sender: this.#sender,
      consensusAddress: this.consensusAddress,
      height: checkpoint.height,
      signature: this.#bls.sign(checkpointSignBytes({ ...checkpoint, chainId })),
    });
    return { typeUrl: `/${msgSignCheckpointWire.name}`, value };
  }

  transaction(message: Any, timeoutHeight: bigint): Uint8Array {
    const { crypto, chainId } = this.#validating;
    const body = { ...txBodyWire.empty(), messages: [message], timeoutHeight };
    const publicKey = accountKeyToAny({ kind: "secp256k1", bytes: this.#senderKey });
    const modeInfo = { single: { mode: signMode.direct }, multi: undefined };
    const parts = {
      bodyBytes: txBodyWire.encode(body),
      authInfoBytes: authInfoWire.encode({
        signerInfos: [{ publicKey, modeInfo, sequence: 0n }],
        fee: { amount: [], gasLimit, payer: "", granter: "" },
        tip: undefined,
      }),
    };
    const digest = sha256(signDocWire.encode({ ...parts, chainId, accountNumber: 0n }));
    const signature = crypto.signSecp256k1Digest({ secretKey: this.#senderSecret, digest });
    return txRawWire.encode({ ...parts, signatures: [signature] });
  }

  get #bls(): BlsKey {
    return (this.#blsKey ??= nativeBls.deriveKey(this.#derive("bls")));
  }

  #derive(purpose: string): Uint8Array {
    const label = bytesFromText(`pyralog/checkpoint-key/v1/${purpose}\0`);
    return sha256(concatBytes([label, this.#validating.secretKey]));
  }
}
