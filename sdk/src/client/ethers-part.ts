/** The part of ethers that is loaded on demand. Naming it lets a bundler drop the rest. */
export { decodeRlp, hexlify, Signature, SigningKey, Transaction } from "ethers";
