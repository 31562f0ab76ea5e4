/** Errors as sentences for a person: no wrapper text, no flags of the CLI, and amounts in PYR. */
import { ChainError } from "@pyralog/chain/base";
import { displayFromAmount, plain, pyr, type Unit } from "#text";

const noAllowance = "the sponsor's allowance was not granted, or has ended";

/** By the text of the chain's refusal, which is all that a simulation returns. */
const sentences: readonly (readonly [RegExp, string])[] = [
  [
    /.*spendable balance \S+ is smaller than ([^\s:]+).*/,
    "the account cannot pay $1 and the fee; choose a smaller amount",
  ],
  [/.*insufficient funds for gas.*/, "the account cannot pay the amount and the fee"],
  [/.*account sequence mismatch.*|nonce too .*/, "another transaction came first; send it again"],
  [/.*validator does not exist.*/, "there is no such validator"],
  [/.*no delegation (?:for|distribution).*/, "the account has no stake with this validator"],
  [/.*(?:insufficient delegation shares|invalid shares amount).*/, "that is more than is staked"],
  [/.*too many (unbonding|redelegation) .*/, "too many $1s are under way; wait until one ends"],
  [
    /.*redelegation to this validator already.*/,
    "redelegated stake cannot move again until the unbonding time is over",
  ],
  [/.*unknown proposal.*|proposal \d+ doesn't exist.*/, "there is no such proposal"],
  [/.*inactive proposal.*/, "the proposal is not open for that now"],
  [/^[a-z]+1[a-z\d]{38} (has .* in the rollup )/, "the account $1"],
  [/.*invalid proposer.*/, "only its proposer can cancel a proposal"],
  [/.*(?:fee-grant not found|fee allowance expired).*/, noAllowance],
  [/.*fee limit exceeded.*/, "the fee is more than is left of the sponsor's allowance"],
  [/.*not exist in allowed messages.*/, "the sponsor does not pay for this kind of transaction"],
  [/.*authorization (?:not found|expired).*/, "that permission was not granted, or has ended"],
];

/** The chain's reason for a refusal, as a clause. */
export function explainRefusal(log: string, units: readonly Unit[] = [pyr]): string {
  const reason = plain(log)
    .replace(/rpc error: code = \w+ desc = /, "")
    .replace(/ with gas used: '\d+'|: unknown request$/g, "")
    .replace(/failed to execute message; message index: \d+: /, "");
  const [pattern, sentence] = sentences.find(([each]) => each.test(reason)) ?? [/^$/, ""];
  return inDisplayUnits(reason.replace(pattern, sentence), units);
}

/** Takes whatever a call or a wallet threw. */
export function explainError(error: unknown, units: readonly Unit[] = [pyr]): string {
  const clause = clauseOf(error, units).replace(/\.$/, "");
  // An address, a function's name or a hash keeps its case.
  const isWord = /^[a-z]+\b(?!\()/.test(clause);
  return `${isWord ? clause.charAt(0).toUpperCase() + clause.slice(1) : clause}.`;
}

function clauseOf(error: unknown, units: readonly Unit[]): string {
  if (!(error instanceof ChainError)) {
    // Wallets reject with plain objects.
    const hasMessage = typeof error === "object" && error !== null && "message" in error;
    return explainRefusal(String(hasMessage ? error.message : error), units);
  }
  const { code, message, facts } = error;
  if (code === "ACCOUNT_UNKNOWN" && facts["feeGranter"] !== undefined) return noAllowance;
  const [, log] = /^the transaction failed in block [^:]*: (.*)/s.exec(message) ?? [];
  if (log !== undefined) {
    return `the transaction failed, and only its fee was paid: ${explainRefusal(log, units)}`;
  }
  return (
    byCode.get(code) ?? lackOf(error, units) ?? withoutCommands(explainRefusal(message, units))
  );
}

function lackOf({ facts, message }: ChainError, units: readonly Unit[]): string | undefined {
  const { held, needed, denom } = facts;
  if (typeof held !== "bigint" || typeof needed !== "bigint" || denom === undefined) return;
  const isPrivate = message.includes("in the shielded pool");
  // Merging notes costs further fees.
  if (needed <= held) return "the private balance does not cover the amount and the fees";
  const [has, needs, lacks] = [held, needed, needed - held].map((amount) =>
    displayFromAmount({ denom: String(denom), amount }, units),
  );
  const holder = isPrivate ? "the private balance is" : "the account holds";
  return `${holder} ${has}, and needs ${needs} with the fee: ${lacks} is missing`;
}

const byCode: ReadonlyMap<string, string> = new Map([
  ["NODE_UNREACHABLE", "the node does not answer"],
  ["ACCOUNT_UNKNOWN", "this account has no coins yet, so it cannot pay the fee"],
  ["SECRET_TYPED", "the text seems to hold a mnemonic or a secret key, so nothing was sent"],
  ["NOT_FINAL", "it is not final yet; look at the account before you send it again"],
]);

/** Drops the advice that only a terminal can follow. */
function withoutCommands(text: string): string {
  return text
    .replaceAll(/ \((?:see `pyralog|use --)[^)]*\)|: `pyralog[^)]*(?=\))/g, "")
    .replace(/[;.] [^;.]*(?:`pyralog | --[a-z]).*$/, "")
    .replace(/, 0x…, or the name of a key of yours$/, " or 0x and 40 digits");
}

function inDisplayUnits(text: string, units: readonly Unit[]): string {
  return units.reduce(
    (said, { base: denom }) =>
      said
        .replaceAll(new RegExp(` \\(\\d+${denom}\\)`, "g"), "")
        .replaceAll(new RegExp(`\\b(\\d{1,78})${denom}\\b`, "g"), (_, digits: string) =>
          displayFromAmount({ denom, amount: BigInt(digits) }, units),
        ),
    text,
  );
}
