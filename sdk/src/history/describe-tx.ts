/** A Cosmos or Ethereum transaction in words. */
import { decode } from "@ethereumjs/rlp";
import { emptyBytes, fromBigEndian, hexFromBytes } from "@pyralog/chain/base";
import { txBodyWire, txRawWire, type Any } from "@pyralog/chain/codec";
import { ethereumResultWire } from "@pyralog/contracts/wires";
import { nativeCallWords } from "#actions";
import type { Chain, Coin, FoundTx } from "#client";
import { displayFromAmount, hexFromAddress, plain } from "#text";
import { wordsOf } from "#words";

type Spelling = Pick<Chain, "prefix" | "denominations">;

/** The first byte of a Cosmos transaction: the protobuf tag of its body. */
const cosmosStart = 0x0a;
/** ERC-20's `transfer(address,uint256)`, up to its address. */
const transferStart = `a9059cbb${"00".repeat(12)}`;

export function isEthereum(tx: Uint8Array): boolean {
  return tx[0] !== cosmosStart;
}

/** One sentence a message, without its subject: `sends 1 PYR to …`. */
export function describeTx(
  { tx, data }: Pick<FoundTx, "tx" | "data">,
  chain: Spelling,
): { readonly sentences: readonly string[]; readonly memo: string } {
  const amount = (coin: Coin): string => displayFromAmount(coin, chain.denominations);
  const say = (message: Any): string => plain(wordsOf(message, { amount }));
  try {
    if (isEthereum(tx)) return { sentences: [ethereumWords({ tx, data }, chain)], memo: "" };
    const { messages, memo } = txBodyWire.decode(txRawWire.decode(tx).bodyBytes);
    return { sentences: messages.map(say), memo };
  } catch (error) {
    // A block may hold bytes that do not decode.
    if (!(error instanceof Error)) throw error;
    return { sentences: [`holds ${tx.length} bytes that cannot be decoded`], memo: "" };
  }
}

/** `to` is empty for a contract's creation. */
export function decodeEthereumTx(tx: Uint8Array): {
  readonly to: Uint8Array;
  readonly value: bigint;
  readonly data: Uint8Array;
} {
  const [type = 0] = tx;
  const isLegacy = type >= 0xc0;
  const fields = decode(isLegacy ? tx : tx.subarray(1));
  // Each later transaction type has one more field before the recipient.
  const first = isLegacy ? 3 : Math.min(3 + type, 5);
  const at = (offset: number): Uint8Array => {
    const field = fields[first + offset];
    return field instanceof Uint8Array ? field : emptyBytes;
  };
  return { to: at(0), value: fromBigEndian(at(1)), data: at(2) };
}

function ethereumWords(found: Pick<FoundTx, "tx" | "data">, chain: Spelling): string {
  const { to, value, data } = decodeEthereumTx(found.tx);
  if (to.length === 0) {
    const { contract } = ethereumResultWire.decode(found.data);
    return `creates the contract ${contract.length === 0 ? "" : hexFromAddress(contract)}`.trim();
  }
  const denom = chain.denominations[0]?.base ?? "apyr";
  const paid = displayFromAmount({ denom, amount: value }, chain.denominations);
  if (data.length === 0) return `sends ${paid} to ${hexFromAddress(to)}`;
  if (value === 0n && data.length === 68 && hexFromBytes(data).startsWith(transferStart)) {
    const [payee, units] = [hexFromAddress(data.slice(16, 36)), fromBigEndian(data.subarray(36))];
    return `sends ${units} units of the token ${hexFromAddress(to)} to ${payee}`;
  }
  const other = `calls ${hexFromAddress(to)} with ${data.length} bytes of data`;
  return nativeCallWords({ to, data }, chain) ?? (value === 0n ? other : `${other} and ${paid}`);
}
