/** Tokens and decoders by contract address. Loaded on demand, since the ABI coder is large. */
import { signal } from "@preact/signals";
import {
  erc20Abi,
  fetchToken,
  loadDecoder,
  type Abi,
  type ContractValue,
  type Decoded,
  type Decoder,
  type Token,
} from "@pyralog/sdk/contracts";
import { displayFromAmount, plain } from "@pyralog/sdk/text";
import { named } from "../format.ts";
import { store, stored } from "../site.ts";
import { parseAddress } from "./address.ts";
import { chain, rpc } from "./head.ts";

export { fetchTokenBalance } from "@pyralog/sdk/contracts";

/** ERC-721 and ERC-173. The events of the first have the topics of ERC-20's. */
const otherStandards: Abi = [
  "function safeTransferFrom(address from, address to, uint256 tokenId)",
  "function setApprovalForAll(address operator, bool approved)",
  "function transferOwnership(address newOwner)",
  "event Transfer(address indexed from, address indexed to, uint256 indexed tokenId)",
  "event Approval(address indexed owner, address indexed approved, uint256 indexed tokenId)",
  "event ApprovalForAll(address indexed owner, address indexed operator, bool approved)",
  "event OwnershipTransferred(address indexed previousOwner, address indexed newOwner)",
];
const [abiBytesMax, symbolLengthMax, valueLengthMax] = [32_000_000, 12, 1_000];

/** The ABIs that the visitor has loaded or forgotten since the page was opened, as JSON. */
const ownAbis = signal<ReadonlyMap<string, string | undefined>>(new Map());
const tokens = new Map<string, Promise<Token | undefined>>();
const decoders = new Map<string, Promise<readonly Decoder[]>>();

/** Cached, so the supply may be old. Like every address here, `contract` is checksummed hex. */
export function tokenOf(contract: string): Promise<Token | undefined> {
  const found = tokens.get(contract) ?? fetchToken(rpc(), parseAddress(contract));
  tokens.set(contract, found);
  found.catch(() => tokens.delete(contract));
  return found;
}

export function symbolOf({ symbol }: Token): string {
  const shown = named(symbol.slice(0, symbolLengthMax), "units");
  // Any contract may call its token as the chain's coin is called.
  const isLike = chain().denominations.some(({ display }) => display === shown.toLowerCase());
  return isLike ? `tokens named “${shown}”` : shown;
}

export function tokenText(amount: bigint, token: Token): string {
  const unit = { base: "", display: "", exponent: token.decimals };
  return `${displayFromAmount({ denom: "", amount }, [unit])}${symbolOf(token)}`;
}

export function abiOf(contract: string): string | undefined {
  return ownAbis.value.has(contract) ? ownAbis.value.get(contract) : stored(abiKey(contract));
}

/** Keeps the ABI of a compiler's JSON file in this browser. Without a file, forgets it. */
export async function keepAbi(contract: string, file: File | undefined): Promise<void> {
  const json = file && JSON.stringify(await abiIn(file));
  store(abiKey(contract), json);
  decoders.delete(contract);
  ownAbis.value = new Map([...ownAbis.value, [contract, json]]);
}

async function abiIn(file: File): Promise<Abi> {
  if (file.size > abiBytesMax) throw new Error(`${file.name} is too large for a contract.`);
  const json: unknown = await new Response(file).json().catch(() => undefined);
  const abi: unknown = Array.isArray(json) ? json : Object(json).abi;
  if (!Array.isArray(abi)) {
    throw new Error(`${file.name} has no ABI. Choose the JSON file of Hardhat, Foundry or solc.`);
  }
  await loadDecoder(abi);
  return abi;
}

function abiKey(contract: string): string {
  return `abi.${chain().chainId}.${contract}`;
}

/** Tries the visitor's ABI for the contract, and then the standard ones. */
export async function decodeWith(
  contract: string,
  decode: (decoder: Decoder) => Decoded | undefined,
): Promise<Decoded | undefined> {
  const own = abiOf(contract) ?? "";
  const abis: readonly Abi[] = [...(own === "" ? [] : [JSON.parse(own)]), erc20Abi, otherStandards];
  const loading = decoders.get(contract) ?? Promise.all(abis.map((abi) => loadDecoder(abi)));
  decoders.set(contract, loading);
  return (await loading).map(decode).find((decoded) => decoded !== undefined);
}

/** An argument on one line. With `token`, an amount of it is in its units. */
export function argumentText(arg: Decoded["args"][number], token: Token | undefined): string {
  const { name, type, value } = arg;
  if (token !== undefined && typeof value === "bigint" && /^_?(?:value|amount)$/.test(name)) {
    return value === 2n ** 256n - 1n ? `unlimited ${symbolOf(token)}` : tokenText(value, token);
  }
  const text = plain(type === "string" ? JSON.stringify(value) : valueText(value));
  return text.length > valueLengthMax ? `${text.slice(0, valueLengthMax)}…` : text;
}

function valueText(value: ContractValue): string {
  if (typeof value !== "object") return String(value);
  if (Array.isArray(value)) return `[${value.map(valueText).join(", ")}]`;
  const fields = Object.entries(value).map(([name, field]) => `${name}: ${valueText(field)}`);
  return `{${fields.join(", ")}}`;
}

/** Returns undefined if no ABI has the function. */
export async function callWords(contract: string, data: Uint8Array): Promise<string | undefined> {
  const decoded = await decodeWith(contract, (decoder) => decoder.call(data));
  if (decoded === undefined) return undefined;
  const token = await tokenOf(contract);
  const args = decoded.args.map((arg) => argumentText(arg, token));
  const call = `${decoded.name}(${decoded.args.map(({ type }) => type).join(",")})`;
  const [first, second, third] = args;
  const standard = new Map([
    ["transfer(address,uint256)", `Sends ${second} to ${first}`],
    ["transferFrom(address,address,uint256)", `Sends ${third} from ${first} to ${second}`],
    ["approve(address,uint256)", `Lets ${first} spend ${second}`],
  ]).get(call);
  return token === undefined || standard === undefined
    ? `Calls ${decoded.name}(${args.join(", ")}) on ${contract}`
    : `${standard}, through the token ${contract}`;
}
