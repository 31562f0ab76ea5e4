/** `pyralog stake validators | positions`: lists validators and an account's delegations. */
import {
  fetchDelegations,
  fetchUnbondings,
  fetchValidators,
  type Position,
} from "@pyralog/sdk/client";
import { statusOf } from "@pyralog/sdk/staking";
import { displayFromAmount, plain } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import { withPoint } from "@pyralog/sdk/words";
import type { Context } from "../context.ts";
import { shortName, validatorNames } from "./find-validator.ts";
import { tokenOf } from "./rewards.ts";

export function percentText(atomics: string): string {
  return `${Number((Number(withPoint(atomics)) * 100).toFixed(2))} %`;
}

export async function listValidators(context: Context): Promise<void> {
  const chain = await context.chain();
  const denom = tokenOf(chain);
  const validators = (await fetchValidators(context.rpc)).toSorted((a, b) =>
    BigInt(a.tokens) < BigInt(b.tokens) ? 1 : -1,
  );
  const names = validators.map(shortName);
  const rows = validators.map((validator) => ({
    name: plain(validator.description.moniker),
    operator: validator.operatorAddress,
    status: statusOf(validator),
    tokens: validator.tokens,
    commission: withPoint(validator.commission.commissionRates.rate),
  }));
  context.output.answer({
    json: { validators: rows },
    text: tableFromRows(
      ["validator", "stake", "status", "fee", "operator"],
      rows.map(({ operator, status, tokens }, index) => [
        names[index] ?? "",
        displayFromAmount(
          { denom, amount: (BigInt(tokens) / 10n ** 16n) * 10n ** 16n },
          chain.denominations,
        ),
        status,
        percentText(validators[index]?.commission.commissionRates.rate ?? "0"),
        `${operator.slice(0, 14)}…${operator.slice(-4)}`,
      ]),
    ),
  });
}

export async function showPositions(context: Context, who: string | undefined): Promise<void> {
  const chain = await context.chain();
  const { address } = context.party(who ?? context.fromName(), chain.prefix);
  const spelled = context.spelled(address, chain.prefix).address;
  const denom = tokenOf(chain);
  const [delegations, leaving, names] = await Promise.all([
    fetchDelegations(context.rpc, spelled),
    fetchUnbondings(context.rpc, spelled),
    validatorNames(context),
  ]);
  const rowOf = ({ validator, amount }: Position, until = ""): readonly string[] => [
    names.get(validator) ?? validator,
    displayFromAmount({ denom, amount }, chain.denominations),
    until.replace(".000Z", "Z"),
  ];
  context.output.answer({
    json: {
      address: spelled,
      delegations: delegations.map(({ validator, amount }) => ({
        validator,
        amount: amount.toString(),
      })),
      unbonding: leaving.map(({ validator, amount, creationHeight, until }) => ({
        validator,
        amount: amount.toString(),
        creationHeight: creationHeight.toString(),
        until: timeOf(until),
      })),
    },
    text:
      delegations.length + leaving.length === 0
        ? `${spelled} has nothing at stake.`
        : tableFromRows(
            ["validator", "stake", "leaves at"],
            [
              ...delegations.map((position) => rowOf(position)),
              ...leaving.map((position) => rowOf(position, timeOf(position.until))),
            ],
          ),
  });
}

function timeOf(seconds: bigint): string {
  return new Date(Number(seconds) * 1000).toISOString();
}
