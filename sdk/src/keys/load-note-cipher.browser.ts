/** `load-note-cipher.ts` for browsers, by noble. */
import { chacha20poly1305 } from "@noble/ciphers/chacha.js";
import { x25519 } from "@noble/curves/ed25519.js";
import type { NoteCipher } from "@pyralog/circuits/notes";
import { unlessInvalid } from "./unless-invalid.ts";

export function loadNoteCipher(): Promise<NoteCipher> {
  const nonce = new Uint8Array(12);
  return Promise.resolve({
    publicKeyOf: (secretKey) => x25519.getPublicKey(secretKey),
    agree: (secretKey, publicKey) =>
      unlessInvalid(() => x25519.getSharedSecret(secretKey, publicKey)),
    seal: (key, message) => chacha20poly1305(key, nonce).encrypt(message),
    open: (key, sealed) => unlessInvalid(() => chacha20poly1305(key, nonce).decrypt(sealed)),
  });
}
