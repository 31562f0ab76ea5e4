/** Signs in amino JSON. The chain's own modules write each message, so this is slow to load. */
import { signMode } from "@pyralog/chain/codec";
import { authInfoBytesOf, bodyBytesOf, type Chain, type TxDraft } from "#client";
import { aminoOf } from "#verify";
import { refusedBy, unsupported } from "./signer-error.ts";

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
): Promise<{
  readonly signed: { readonly bodyBytes: Uint8Array; readonly authInfoBytes: Uint8Array };
  readonly signature: Signature;
}> {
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
  const { signed, signature } = await signer.signAmino(address, doc).catch(refusedBy);
  const fee = signed.fee.amount.map((coin) => ({ ...coin, amount: BigInt(coin.amount) }));
  const agreed = { ...draft, memo: signed.memo, fee, gasLimit: BigInt(signed.fee.gas) };
  const authInfoBytes = authInfoBytesOf(agreed, signMode.legacyAminoJson);
  return { signed: { bodyBytes: bodyBytesOf(agreed), authInfoBytes }, signature };
}
