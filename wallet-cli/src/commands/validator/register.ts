/** `pyralog validator register | gentx`: cluster, agent and validator in one step. */
import { Addresses } from "@pyralog/chain/execution";
import { createAddress, parseGenesis } from "@pyralog/chain/types";
import {
  genesisTerms,
  genTxDigest,
  genTxToJson,
  registrationMessages,
  type GenesisTerms,
  type Registration,
} from "@pyralog/governance/genutil";
import { loadCrypto } from "@pyralog/sdk/keys";
import { amountFromText, bothFromAmount, plain, type Unit } from "@pyralog/sdk/text";
import { withoutPoint } from "@pyralog/sdk/words";
import { agentKeyFromText } from "../cluster/agent.ts";
import { identityWorkFor, solveIdentityWork } from "../cluster/identity-work.ts";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { readInputFile } from "@pyralog/sdk/files";
import { operatorAddress } from "@pyralog/sdk/tx";
import { act, actorOf } from "../tx/act.ts";
import type { NewValidator } from "./create.ts";
import { publicKeyFrom } from "./public-key.ts";

export interface NewCluster extends NewValidator {
  /** The two words that `pyralogd show-agent` prints. */
  readonly agent: string;
  readonly agentKey: string;
  /** One token unless given. */
  readonly agentFunds: string | undefined;
}

interface Signer {
  readonly name: string;
  readonly bytes: Uint8Array;
  readonly prefix: string;
  readonly units: readonly Unit[];
}

export async function register(context: Context, asked: NewCluster): Promise<void> {
  const actor = await actorOf(context);
  const { prefix, denominations: units } = actor.chain;
  const registration = registrationFrom(context, { asked, signer: { ...actor, prefix, units } });
  const { name, stake, agentFunds, consensusKey: publicKey } = registration;
  const operator = operatorAddress(actor.bytes, actor.chain);
  const workNonce = await identityWorkFor(context, { operator, chainId: actor.chain.chainId });
  await act(context, {
    actor,
    messages: registrationMessages({ ...registration, workNonce }, new Addresses(prefix)),
    spent: [{ denom: stake.denom, amount: stake.amount + agentFunds }],
    changes: [
      { kind: "create", operator, name, tokens: stake.amount, publicKey },
      { kind: "join", operator },
    ],
  });
}

/** Needs no node: the genesis file has everything that the signature depends on. */
export async function signGenTx(
  context: Context,
  asked: NewCluster & { readonly genesis: string; readonly peer: string },
): Promise<void> {
  const terms = termsIn(asked.genesis);
  const { chainId, addresses, units } = terms;
  const { name, address: bytes } = context.keystore.show(context.fromName());
  context.assertUsable(name, terms);
  const wanted = registrationFrom(context, { asked, signer: { ...terms, name, bytes } });
  const { stake } = wanted;
  const left = terms.balanceOf(wanted.operator) - stake.amount;
  // An operator may stake all it has; the agent is then funded later.
  const isShort = asked.agentFunds === undefined && left >= 0n && left < wanted.agentFunds;
  const agentFunds = isShort ? left : wanted.agentFunds;
  const funds = bothFromAmount({ denom: stake.denom, amount: agentFunds }, units);
  context.output.say(
    `At the genesis of ${plain(chainId)}, ${name} stakes ${bothFromAmount(stake, units)} as ` +
      `${plain(wanted.name)}, and sends its agent ${funds} for fees.`,
  );
  const [{ secretKey }, crypto] = await Promise.all([context.unlock(name), loadCrypto()]);
  const operatorKey = crypto.secp256k1PublicKey(secretKey);
  const operator = addresses.operators.text(wanted.operator);
  const work = { operator, chainId, bits: terms.identityWorkBits };
  const workNonce = await solveIdentityWork(context, work);
  const unsigned = { ...wanted, agentFunds, workNonce, chainId, peer: asked.peer, operatorKey };
  const digest = genTxDigest(unsigned, addresses);
  const signature = crypto.signSecp256k1Digest({ secretKey, digest });
  const json = genTxToJson({ ...unsigned, signature }, addresses);
  context.output.answer({ json, text: JSON.stringify(json, undefined, 2) });
}

function termsIn(file: string): GenesisTerms {
  const genesis = parseGenesis(readInputFile(file));
  if (genesis.kind === "ok") return genesisTerms(genesis.value);
  throw usage(`${file} is not a genesis file; check it with \`pyralogd genesis validate\``);
}

function registrationFrom(
  context: Context,
  { asked, signer }: { readonly asked: NewCluster; readonly signer: Signer },
): Registration {
  const { units } = signer;
  const stake = amountFromText(asked.amount, units);
  const exponent = units.find(({ base }) => base === stake.denom)?.exponent ?? 0;
  const funds =
    asked.agentFunds === undefined
      ? { denom: stake.denom, amount: 10n ** BigInt(exponent) }
      : amountFromText(asked.agentFunds, units);
  if (funds.denom !== stake.denom) throw usage(`--agent-funds must be in ${stake.denom}`);
  return {
    operator: createAddress(signer.bytes),
    name: asked.name === "" ? signer.name : asked.name,
    website: asked.website,
    details: asked.details,
    stake,
    consensusKey: publicKeyFrom(asked.publicKey),
    commission: {
      rate: withoutPoint(asked.commission, "--commission-rate"),
      maxRate: withoutPoint(asked.commissionMax, "--commission-max-rate"),
      maxChangeRate: withoutPoint(asked.commissionStep, "--commission-max-change-rate"),
    },
    agent: createAddress(context.party(asked.agent, signer.prefix).address),
    agentKey: agentKeyFromText(asked.agentKey),
    agentFunds: funds.amount,
  };
}
