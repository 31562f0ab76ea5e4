import {
  defineMessage,
  defineUpdateParams,
  moduleAddress,
  TxError,
  type AdmissionTerms,
  type CoinKeeper,
  type Coins,
  type Context,
  type MessageType,
  type Store,
} from "@pyralog/chain/execution";
import type { Address } from "@pyralog/chain/types";
import { shieldedWires } from "#notes";
import { checkSpendable, record } from "./accounting.ts";
import { claimOf } from "./claim.ts";
import { parseDeposit, parseTransfer, type Deposit } from "./messages.ts";
import { checkParams, readParams, writeParams } from "./params.ts";
import { keyReaderOf } from "./proof-key.ts";
import { shieldedRefusals } from "./refusals.ts";
import { depositResponseWire, transferResponseWire } from "./wire.ts";

export interface ShieldedServices {
  readonly coins: CoinKeeper;
  /** Module accounts, where received coins would break the module's accounting. */
  readonly isBlocked: (address: Address) => boolean;
  readonly isSendEnabled: (store: Store, denom: string) => boolean;
  /** The pending cross-cluster transactions that have a shielded payment, in order. */
  readonly idsPayingShielded: (store: Store) => readonly bigint[];
}

/** The account whose balance backs all notes. */
export const poolAccount: Address = moduleAddress("shielded");

export function shieldedMessages(
  services: ShieldedServices,
  version: number,
): readonly MessageType[] {
  return [deposit(services, version), transfer(services, version), updateParams];
}

/** A deposit is an ordinary message: the depositor's account signs it and pays its fee. */
function deposit(services: ShieldedServices, version: number): MessageType {
  const readKey = keyReaderOf(version);
  return defineMessage({
    module: "shielded",
    wire: shieldedWires.depositWire,
    response: depositResponseWire,
    parse: parseDeposit,
    signers: ({ depositor }) => [depositor],
    owed(context, { parsed }) {
      checkSpendable(context, { parts: parsed, version });
      context.gas.consume(Number(readParams(context.store).gas), "proof");
      const { depositor: sender, amount: enters } = parsed;
      return [claimOf(context, { readKey, parts: parsed, sender, enters, leaves: 0n, fee: 0n })];
    },
    execute(context, message: Deposit) {
      // Another message of the same transaction may have spent them.
      checkSpendable(context, { parts: message, version });
      const { depositor: from, amount } = message;
      const coins = coinsOf(context, amount);
      refuseDisabled(context, { coins, services });
      services.coins.pay(context, { from, to: poolAccount, coins });
      record(context, { parts: message, entered: amount, left: 0n });
      return {};
    },
  });
}

/** A transfer within or out of the pool. No account signs it or pays its fee. */
function transfer(services: ShieldedServices, version: number): MessageType {
  const readKey = keyReaderOf(version);
  return defineMessage({
    module: "shielded",
    wire: shieldedWires.transferWire,
    response: transferResponseWire,
    parse: parseTransfer,
    signers: ({ sender }) => [sender],
    admit(context, { parsed, terms }) {
      refuseOddGas(context, terms);
      checkSpendable(context, { parts: parsed, version });
      const { receiver, amount } = parsed;
      const fee = feeOf(context, terms);
      record(context, { parts: parsed, entered: 0n, left: amount + fee });
      const { feeCollector: to } = terms;
      if (fee > 0n) services.coins.pay(context, { from: poolAccount, to, coins: terms.fee });
      if (receiver !== undefined) payOut(context, { receiver, amount, services });
    },
    owed(context, { parsed, terms }) {
      const { sender, amount: leaves } = parsed;
      const fee = feeOf(context, terms);
      return [
        claimOf(context, { readKey, parts: parsed, sender, enters: 0n, leaves, fee, to: parsed }),
      ];
    },
    execute({ gas }) {
      // Use all the gas, so that gas use reveals nothing about the transaction.
      gas.consume(Number(gas.limit - gas.used), "proof");
      return {};
    },
  });
}

const updateParams: MessageType = defineUpdateParams({
  module: "shielded",
  wire: shieldedWires.updateParamsWire,
  parse: checkParams,
  apply: ({ store }, params) => writeParams(store, params),
});

function refuseOddGas({ store }: Context, { gasLimit }: AdmissionTerms): void {
  const { gas } = readParams(store);
  if (gasLimit === gas) return;
  throw new TxError(shieldedRefusals.GAS_WRONG, `the limit is ${gasLimit}, and must be ${gas}`);
}

function feeOf({ block }: Context, { fee }: AdmissionTerms): bigint {
  const [only, ...others] = fee;
  if (only === undefined) return 0n;
  if (others.length === 0 && only.denom === block.chain.denom) return only.amount;
  throw new TxError(shieldedRefusals.FEE_WRONG, `the pool holds ${block.chain.denom} alone`);
}

function payOut(
  context: Context,
  paid: {
    readonly receiver: Address;
    readonly amount: bigint;
    readonly services: ShieldedServices;
  },
): void {
  const { receiver: to, amount, services } = paid;
  if (services.isBlocked(to)) {
    const detail = `${context.block.addresses.text(to)} is a module's account`;
    throw new TxError(shieldedRefusals.RECEIVER_INVALID, detail);
  }
  const coins = coinsOf(context, amount);
  refuseDisabled(context, { coins, services });
  services.coins.transfer(context, { from: poolAccount, to, coins });
}

function coinsOf({ block }: Context, amount: bigint): Coins {
  return [{ denom: block.chain.denom, amount }];
}

function refuseDisabled(
  { store }: Context,
  sent: { readonly coins: Coins; readonly services: ShieldedServices },
): void {
  for (const { denom } of sent.coins) {
    if (sent.services.isSendEnabled(store, denom)) continue;
    throw new TxError(shieldedRefusals.POOL_CLOSED, `${denom} cannot be sent now`);
  }
}
