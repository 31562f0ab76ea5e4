/** Signs in amino JSON. The chain's own modules write each message, so this is slow to load. */
import { signMode } from "@pyralog/chain/codec";
import { authInfoBytesOf, bodyBytesOf, type Chain, type TxDraft } from "#client";
import { aminoOf } from "#verify";
import type { Signed } from "./signed-tx.ts";
import { answeredWrongly, refusedBy, unsupported } from "./signer-error.ts";

export interface Signing {
  readonly address: string;
  readonly chain: Chain;
  readonly accountNumber: bigint;
}

interface StdSignDoc {
  readonly chain_id: string;
  readonly account_number: string;
  readonly sequence: string;
  readonly fee: {
    readonly amount: readonly { readonly denom: string; readonly amount: string }[];
    readonly gas: string;
    readonly granter?: string;
  };
  readonly msgs: readonly { readonly type: string; readonly value: unknown }[];
  readonly memo: string;
}

interface Signature {
  readonly signature: string;
}

export interface AminoSigner {
  signAmino(
    address: string,
    doc: StdSignDoc,
  ): Promise<{ readonly signed: StdSignDoc; readonly signature: Signature }>;
}

/** @throws ChainError `SIGNER_UNSUPPORTED` for a message that has no amino form */
export async function signAmino(
  signer: AminoSigner,
  { draft, signing }: { readonly draft: TxDraft; readonly signing: Signing },
): Promise<Signed> {
  const { address, chain, accountNumber } = signing;
  const msgs = await Promise.all(
    draft.messages.map(async (message) => {
      const json = await aminoOf(message, chain.prefix);
      if (json !== undefined) return JSON.parse(json);
      throw unsupported(`${message.typeUrl} has no amino form: use a signer with signDirect`);
    }),
  );
  const amount = draft.fee.map((coin) => ({ ...coin, amount: String(coin.amount) }));
  const granter = draft.feeGranter === undefined ? {} : { granter: draft.feeGranter };
  const doc = {
    chain_id: chain.chainId,
    account_number: String(accountNumber),
    sequence: String(draft.sequence),
    fee: { amount, gas: String(draft.gasLimit), ...granter },
    msgs,
    memo: draft.memo,
  };
  const answer = await signer.signAmino(address, doc).catch(refusedBy);
  // The messages stay the draft's, so the chain refuses a signature over any others.
  const agreed = { ...draft, ...termsOf(answer) };
  const authInfoBytes = authInfoBytesOf(agreed, signMode.legacyAminoJson);
  return { signed: { bodyBytes: bodyBytesOf(agreed), authInfoBytes }, signature: answer.signature };
}

function termsOf(answer: {
  readonly signed: StdSignDoc;
}): Pick<TxDraft, "memo" | "fee" | "gasLimit" | "feeGranter" | "sequence"> {
  try {
    const { memo, fee, sequence } = answer.signed;
    return {
      memo,
      fee: fee.amount.map((coin) => ({ ...coin, amount: BigInt(coin.amount) })),
      gasLimit: BigInt(fee.gas),
      feeGranter: fee.granter,
      sequence: BigInt(sequence),
    };
  } catch (cause) {
    throw answeredWrongly("returned a malformed transaction", cause);
  }
}
