/** Accounts whose key stays in another program: CosmJS's signers, Keplr, and EIP-1193 wallets. */
export { accountFromEthereum, addToEthereum, type EthereumProvider } from "./ethereum.ts";
export { accountFromKeplr, addToKeplr, type Keplr } from "./keplr.ts";
export { accountFromSigner, type OfflineSigner } from "./offline-signer.ts";
