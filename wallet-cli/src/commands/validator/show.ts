import { fetchCommission } from "@pyralog/sdk/client";
import { displayFromAmount, paragraphs, plain } from "@pyralog/sdk/text";
import { withPoint } from "@pyralog/sdk/words";
import type { Context } from "../context.ts";
import { operatorAddress } from "@pyralog/sdk/tx";
import { consensusAddressOf, findValidator, statusOf } from "@pyralog/sdk/staking";
import { tokenOf } from "../stake/rewards.ts";
import { percentText } from "../stake/show.ts";

export async function showValidator(context: Context, text: string | undefined): Promise<void> {
  const chain = await context.chain();
  const own = (): string =>
    operatorAddress(context.keystore.show(context.fromName()).address, chain);
  const validator = await findValidator(context, text ?? own());
  const { description, commission, operatorAddress: operator, tokens } = validator;
  const earned = await fetchCommission(context.rpc, operator);
  const display = (amount: bigint): string =>
    displayFromAmount({ denom: tokenOf(chain), amount }, chain.denominations);
  const { rate, maxRate, maxChangeRate } = commission.commissionRates;
  context.output.answer({
    json: {
      name: description.moniker,
      operator,
      status: statusOf(validator),
      tokens,
      consensusAddress: consensusAddressOf(validator),
      commission: withPoint(rate),
      commissionMax: withPoint(maxRate),
      commissionStep: withPoint(maxChangeRate),
      commissionEarned: earned.toString(),
      website: description.website,
      details: description.details,
    },
    text: [
      `${plain(description.moniker)}  ${operator}`,
      `status      ${statusOf(validator)}`,
      `key         ${consensusAddressOf(validator)}`,
      `stake       ${display(BigInt(tokens))}`,
      `commission  ${percentText(rate)}, at most ${percentText(maxRate)}`,
      `earned      ${display(earned)}`,
      ...(description.website === "" ? [] : [`website     ${plain(description.website)}`]),
      ...(description.details === "" ? [] : detailLines(description.details)),
    ].join("\n"),
  });
}

function detailLines(details: string): readonly string[] {
  const [first = "", ...others] = paragraphs(details);
  const margin = " ".repeat("details   ".length);
  return [`details   ${first}`, ...others.map((line) => (margin + line).trimEnd())];
}
