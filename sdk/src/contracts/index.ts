/** Decodes contracts' calls and logs, and reads ERC-20 tokens. */
export type { Abi } from "./abi.ts";
export { erc20Abi, loadDecoder, type ContractValue, type Decoded, type Decoder } from "./decode.ts";
export { fetchToken, fetchTokenBalance, type Token } from "./token.ts";
