/** Staking for contracts: `contracts/solidity/contracts/Pyralog.sol` says what each part does. */
import type { Any } from "@pyralog/chain/codec";
import { timeFromWire } from "@pyralog/chain/types";
import type { NativeCall, NativeContract, NativeFunction } from "@pyralog/contracts";
import { distributionWires } from "@pyralog/governance/distribution";
import { stakingWires, type StakingKeeper } from "@pyralog/governance/staking";

const { delegateWire, redelegateResponseWire, redelegateWire } = stakingWires;
const { undelegateResponseWire, undelegateWire } = stakingWires;
const { withdrawRewardResponseWire, withdrawRewardWire } = distributionWires;

const second = 1_000_000_000n;

export function nativeStaking(staking: StakingKeeper): NativeContract {
  return {
    address: 0x0800,
    functions: [
      ...actions,
      {
        kind: "reading",
        signature: "delegation(address,address)",
        gas: 5_000n,
        read(store, call) {
          const pair = { delegator: call.address(0), validator: call.address(1) };
          const validator = staking.validator(store, pair.validator);
          if (validator === undefined) return [0n];
          return [staking.tokensOf(validator, staking.shares(store, pair))];
        },
      },
    ],
  };
}

const actions: readonly NativeFunction[] = [
  {
    kind: "action",
    signature: "delegate(address,uint256)",
    gas: 60_000n,
    message: (call) => anyOf(delegateWire, stakeOf(call)),
    answer: () => [1n],
  },
  {
    kind: "action",
    signature: "undelegate(address,uint256)",
    gas: 60_000n,
    message: (call) => anyOf(undelegateWire, stakeOf(call)),
    answer: (response) => [secondsOf(undelegateResponseWire.decode(response))],
  },
  {
    kind: "action",
    signature: "redelegate(address,address,uint256)",
    gas: 90_000n,
    message: (call) =>
      anyOf(redelegateWire, {
        delegatorAddress: call.block.addresses.text(call.caller),
        validatorSrcAddress: operatorAt(call, 0),
        validatorDstAddress: operatorAt(call, 1),
        amount: coinOf(call, 2),
      }),
    answer: (response) => [secondsOf(redelegateResponseWire.decode(response))],
  },
  {
    kind: "action",
    signature: "withdrawRewards(address)",
    gas: 40_000n,
    message: (call) => anyOf(withdrawRewardWire, pairOf(call)),
    answer(response, { block }) {
      const { amount: paid } = withdrawRewardResponseWire.decode(response);
      const own = paid.find(({ denom }) => denom === block.chain.denom);
      return [BigInt(own?.amount ?? 0)];
    },
  },
];

interface Pair {
  readonly delegatorAddress: string;
  readonly validatorAddress: string;
}

interface CoinText {
  readonly denom: string;
  readonly amount: string;
}

function anyOf<Value>(
  wire: { readonly name: string; readonly encode: (value: Value) => Uint8Array },
  value: Value,
): Any {
  return { typeUrl: `/${wire.name}`, value: wire.encode(value) };
}

function pairOf(call: NativeCall): Pair {
  const delegatorAddress = call.block.addresses.text(call.caller);
  return { delegatorAddress, validatorAddress: operatorAt(call, 0) };
}

function stakeOf(call: NativeCall): Pair & { readonly amount: CoinText } {
  return { ...pairOf(call), amount: coinOf(call, 1) };
}

function operatorAt(call: NativeCall, index: number): string {
  return call.block.addresses.operators.text(call.address(index));
}

function coinOf(call: NativeCall, index: number): CoinText {
  return { denom: call.block.chain.denom, amount: call.number(index).toString() };
}

function secondsOf({
  completionTime,
}: {
  readonly completionTime: Parameters<typeof timeFromWire>[0];
}): bigint {
  return timeFromWire(completionTime) / second;
}
