/** Presents an Ethereum transaction's result in Ethereum gas, with the contract's revert reason. */
import type { Interface } from "ethers";
import { hexFromBytes } from "@pyralog/chain/base";
import { ethereumResultWire } from "@pyralog/contracts/wires";
import type { FoundTx } from "@pyralog/sdk/client";
import { reasonOf } from "@pyralog/sdk/contracts";
import { isEthereum } from "@pyralog/sdk/history";
import { hexFromAddress, type Amount } from "@pyralog/sdk/text";

/** Returns other transactions unchanged. The ABI decodes the contract's custom errors. */
export async function inOwnTerms(found: FoundTx, spoken?: Interface): Promise<FoundTx> {
  if (!isEthereum(found.tx)) return found;
  const { Transaction } = await import("ethers");
  const result = ethereumResultWire.decode(found.data);
  const { gasLimit: gasWanted } = Transaction.from(`0x${hexFromBytes(found.tx)}`);
  const log =
    found.code === 0 ? found.log : await reasonOf({ ...result, error: found.log }, spoken);
  return { ...found, gasUsed: result.gasUsed, gasWanted, log };
}

export async function describeEthereum(
  found: FoundTx,
  spelling: { readonly display: (amount: Amount) => string; readonly denom: string },
): Promise<readonly string[]> {
  const { display, denom } = spelling;
  const { Transaction } = await import("ethers");
  const { to, value, data } = Transaction.from(`0x${hexFromBytes(found.tx)}`);
  const { sender, contract, price, gasUsed, hash } = ethereumResultWire.decode(found.data);
  const size = data.length / 2 - 1;
  const from = hexFromAddress(sender);
  const paid = value === 0n ? "" : `, with ${display({ denom, amount: value })}`;
  const fee = display({ denom, amount: BigInt(price) * gasUsed });
  return [
    to === null
      ? `make  the contract ${hexFromAddress(contract)} from ${from}${paid}`
      : `call  ${to} from ${from}, with ${size} bytes of data${paid}`,
    `fee   ${fee}`,
    `hash  0x${hexFromBytes(hash)} on Ethereum's side`,
  ];
}
