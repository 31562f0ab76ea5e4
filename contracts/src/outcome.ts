import type { TypedTransaction } from "@ethereumjs/tx";
import { emptyBytes, hexFromBytes } from "@pyralog/chain/base";
import type { Context, FormOutcome } from "@pyralog/chain/execution";
import { createAddress, type Address } from "@pyralog/chain/types";
import { limits } from "./limits.ts";
import type { MachineResult } from "./evm/machine.ts";
import { baseFeeOf, pricePerGas } from "./prices.ts";
import { ethereumResultWire, tokenTransferIn } from "./wires/index.ts";
import { failureText } from "./failure-text.ts";

/** Also emits the called contract and the logs as events, so that they are searchable. */
export function outcomeOf(
  ran: {
    readonly transaction: TypedTransaction;
    readonly sender: Address;
    readonly result: MachineResult;
  },
  { block, events }: Context,
): FormOutcome {
  const { transaction, sender, result } = ran;
  const { execResult, createdAddress, totalGasSpent, cpuUsed } = result;
  const error = failureText(execResult.exceptionError);
  const hash = transaction.hash();
  const logs = (execResult.logs ?? []).map(([address, topics, data]) => ({
    address,
    topics,
    data,
  }));
  const price = pricePerGas(transaction, baseFeeOf(block.chain.gasPriceMin));
  events.emit("tx", {
    fee: `${price * totalGasSpent}${block.chain.denom}`,
    fee_payer: block.addresses.text(sender),
  });
  events.emit("message", { sender: block.addresses.text(sender), module: "evm" });
  events.emit("ethereum_tx", { hash: hexText(hash) });
  const called = createdAddress ?? (transaction.data.length > 0 ? transaction.to : undefined);
  if (called !== undefined) events.emit("ethereum_call", { contract: hexText(called.bytes) });
  for (const { address } of logs) events.emit("ethereum_log", { address: hexText(address) });
  for (const { from, to } of logs.flatMap((log) => tokenTransferIn(log) ?? [])) {
    events.emit("token_transfer", {
      sender: block.addresses.text(createAddress(from)),
      recipient: block.addresses.text(createAddress(to)),
    });
  }
  const data = ethereumResultWire.encode({
    hash,
    type: transaction.type,
    gasUsed: totalGasSpent,
    contract: createdAddress?.bytes ?? emptyBytes,
    logs,
    returned: execResult.returnValue,
    error,
    price: price.toString(),
    sender,
  });
  const failure = error === "" ? undefined : { codespace: "evm", code: 2, log: error };
  return { data, gasUsed: totalGasSpent * limits.chainGasPerGas, cpuUsed, failure };
}

function hexText(bytes: Uint8Array): string {
  return `0x${hexFromBytes(bytes)}`;
}
