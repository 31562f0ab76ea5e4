/** Deploys and calls contracts, decodes their calls and logs, and reads ERC-20 tokens. */
export { openContracts, type ContractReceipt, type Contracts, type FunctionCall } from "./calls.ts";
export type { Abi } from "./abi.ts";
export {
  erc20Abi,
  loadDecoder,
  type ContractValue,
  type ContractEvent,
  type Decoded,
  type Decoder,
  hexText,
} from "./decode.ts";
export { fetchToken, fetchTokenBalance, type Token } from "./token.ts";
export { jsonFromValue, textFromValue, valuesFromTexts, namedText } from "./values.ts";
export { reasonOf } from "./reason.ts";
export { interfaceFrom, bytecodeFrom, findFunction } from "./abi.ts";
export { assertContract, readContract } from "./read.ts";
export { assertNativeCoin, type EthereumPlan, draftEthereum } from "./draft-ethereum.ts";
