/** The validators of one height, numbered by address: a change of power moves nobody. */
import { compareBytes, defined, equalBytes } from "#base";
import type { Validator, ValidatorSet } from "#types";

export class Members {
  readonly list: readonly Validator[];
  readonly #powerTotal: bigint;

  constructor({ validators, powerTotal }: ValidatorSet) {
    this.list = validators.toSorted((one, other) => compareBytes(one.address, other.address));
    this.#powerTotal = powerTotal;
  }

  at(index: number): Validator {
    return defined(this.list[index], "a member has this index");
  }

  indexOf(address: Uint8Array): number | undefined {
    const index = this.list.findIndex((member) => equalBytes(member.address, address));
    return index < 0 ? undefined : index;
  }

  /** Whether these distinct members have more than so many thirds of the power. */
  exceed(thirds: 1 | 2, signed: readonly { readonly signer: number }[]): boolean {
    const power = signed.reduce((sum, { signer }) => sum + this.at(signer).power, 0n);
    return power * 3n > this.#powerTotal * BigInt(thirds);
  }
}
