/** Ethereum's price of a call of a slow precompile, known before any of its work is done. */
import type { PrecompileFunc, PrecompileInput } from "@ethereumjs/evm";
import { defined, emptyBytes, fromBigEndian } from "@pyralog/chain/base";

const fixedPrices: ReadonlyMap<number, string> = new Map([
  [0x06, "bn254AddGas"],
  [0x07, "bn254MulGas"],
  [0x0b, "bls12381G1AddGas"],
  [0x0d, "bls12381G2AddGas"],
  [0x10, "bls12381MapG1Gas"],
  [0x11, "bls12381MapG2Gas"],
]);
/** EIP-7951. */
const p256Gas = 6_900n;
/** EIP-152. */
const blake2InputBytes = 213;

/** For all but the multi-scalar multiplications; zero where the input's length is refused. */
export function precompileGas(number: number, { data, common }: PrecompileInput): bigint {
  const pairs = (bytes: number, [base, each]: readonly [string, string]): bigint =>
    data.length % bytes === 0
      ? common.param(base) + BigInt(data.length / bytes) * common.param(each)
      : 0n;
  switch (number) {
    case 0x08:
      return pairs(192, ["bn254PairingGas", "bn254PairingWordGas"]);
    case 0x0f:
      return pairs(384, ["bls12381PairingBaseGas", "bls12381PairingPerPairGas"]);
    case 0x09:
      if (data.length !== blake2InputBytes) return 0n;
      return fromBigEndian(data.subarray(0, 4)) * common.param("blake2RoundGas");
    case 0x100:
      return p256Gas;
    default:
      return common.param(defined(fixedPrices.get(number), "the precompile has a fixed price"));
  }
}

const noArithmetic = { _bls: { value: { msmG1: () => emptyBytes, msmG2: () => emptyBytes } } };

/**
 * The price of a multi-scalar multiplication, or undefined if the EVM refuses the input's form or
 * its gas. The EVM does not export the discounts of EIP-2537, so its precompile is run without the
 * arithmetic.
 */
export async function multiplicationGas(
  original: PrecompileFunc,
  input: PrecompileInput,
): Promise<bigint | undefined> {
  // oxlint-disable-next-line no-underscore-dangle -- the EVM's name for it
  const result = await original({ ...input, _EVM: Object.create(input._EVM, noArithmetic) });
  return result.exceptionError === undefined ? result.executionGasUsed : undefined;
}
