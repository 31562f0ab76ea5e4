import { base64FromBytes } from "@pyralog/chain/base";
import { keyWire, type Any } from "@pyralog/chain/codec";
import { distributionWires } from "@pyralog/governance/distribution";
import { slashingWires } from "@pyralog/governance/slashing";
import { rotationWires, stakingWires } from "@pyralog/governance/staking";
import { withPoint } from "@pyralog/chain/proto-json";
import { coinsText, sentence, type Sentence } from "./sentence.ts";

const percent = (atomics: string): string => {
  const parts = Number(withPoint(atomics)) * 100;
  return `${Number(parts.toFixed(4))} %`;
};

/** In base64, as `pyralogd` prints it. */
function keyText(key: Any | undefined): string {
  return key === undefined ? "none" : base64FromBytes(keyWire.decode(key.value).key);
}

export const stakingSentences: readonly Sentence[] = [
  sentence(
    stakingWires.createValidatorWire,
    ({ description, value, commission }, speaker) =>
      `becomes the validator ${JSON.stringify(description.moniker)} with ` +
      `${coinsText([value], speaker)} at stake and a commission of ${percent(commission.rate)}`,
  ),
  sentence(stakingWires.editValidatorWire, ({ commissionRate }) =>
    commissionRate === ""
      ? "changes what the validator says of itself"
      : `changes the validator's commission to ${percent(commissionRate)}`,
  ),
  sentence(
    stakingWires.delegateWire,
    ({ amount, validatorAddress }, speaker) =>
      `delegates ${coinsText([amount], speaker)} to ${validatorAddress}`,
  ),
  sentence(
    stakingWires.undelegateWire,
    ({ amount, validatorAddress }, speaker) =>
      `takes ${coinsText([amount], speaker)} back from ${validatorAddress}, ` +
      "paid out when the unbonding time is over",
  ),
  sentence(
    stakingWires.redelegateWire,
    (wire, speaker) =>
      `moves ${coinsText([wire.amount], speaker)} of stake from ${wire.validatorSrcAddress} ` +
      `to ${wire.validatorDstAddress}`,
  ),
  sentence(
    stakingWires.cancelUnbondingWire,
    ({ amount, validatorAddress }, speaker) =>
      `leaves ${coinsText([amount], speaker)} with ${validatorAddress} after all`,
  ),
  sentence(
    rotationWires.reserveKeyWire,
    ({ consensusAddress }) => `reserves the consensus key ${consensusAddress} for the validator`,
  ),
  sentence(
    rotationWires.rotateKeyWire,
    ({ newPubkey }) => `replaces the validator's consensus key with ${keyText(newPubkey)}`,
  ),
  sentence(stakingWires.updateParamsWire, () => "changes the parameters of staking"),
  sentence(slashingWires.unjailWire, () => "lets the validator back out of jail"),
  sentence(slashingWires.updateParamsWire, () => "changes what faults cost"),
  sentence(
    distributionWires.withdrawRewardWire,
    ({ validatorAddress }) => `withdraws the rewards earned with ${validatorAddress}`,
  ),
  sentence(distributionWires.withdrawCommissionWire, () => "withdraws the validator's commission"),
  sentence(
    distributionWires.setWithdrawAddressWire,
    ({ withdrawAddress }) => `has rewards paid to ${withdrawAddress} from now on`,
  ),
  sentence(
    distributionWires.fundPoolWire,
    ({ amount }, speaker) => `gives ${coinsText(amount, speaker)} to the community pool`,
  ),
  sentence(
    distributionWires.spendPoolWire,
    ({ amount, recipient }, speaker) =>
      `pays ${coinsText(amount, speaker)} out of the community pool to ${recipient}`,
  ),
  sentence(distributionWires.updateParamsWire, () => "changes how fees are shared"),
];
