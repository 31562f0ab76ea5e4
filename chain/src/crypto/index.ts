/**
 * Hashes, signatures, encryption and addresses. The native and the portable (WebAssembly) backends
 * use the same C libraries; the process picks one at start-up. Both follow the same consensus
 * rules: ZIP-215 for ed25519, and low s for secp256k1.
 */
export { ed25519Address, ethAddress, secp256k1Address } from "./address.ts";
export { Bech32Error, bech32FromBytes, bytesFromBech32, type Bech32ErrorCode } from "./bech32.ts";
export { blsPublicKeyBytes, blsSignatureBytes, type BlsKey, type BlsVerifier } from "./bls.ts";
export { nativeBls } from "./native-bls.ts";
export type { SignedMessage } from "./zip215.ts";
export { createCrypto, type Crypto, type Secp256k1Library, type SignedDigest } from "./crypto.ts";
export { CryptoError, type CryptoErrorCode } from "./crypto-error.ts";
export { genesisSigner } from "./genesis-signer.ts";
export { DigestArea, keccak256, ripemd160, sha256, sha256Text, sha512 } from "./hash.ts";
export { createNativeCipher, createNativeCrypto, type Cipher } from "./native.ts";
export { sealBytes, type BoxLibrary, type Sealer } from "./sealer.ts";
export { createPortableCrypto, type PortableSecp256k1, type PortableSodium } from "./portable.ts";
