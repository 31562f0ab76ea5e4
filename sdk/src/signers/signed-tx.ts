/** Checks what an outside wallet has signed. A receipt must be for what the program asked. */
import { bytesFromBase64, equalBytes } from "@pyralog/chain/base";
import { authInfoWire, txBodyWire, txRawWire } from "@pyralog/chain/codec";
import { bodyBytesOf, type TxDraft } from "#client";
import { answeredWrongly } from "./signer-error.ts";

export interface Signed {
  readonly signed: { readonly bodyBytes: Uint8Array; readonly authInfoBytes: Uint8Array };
  readonly signature: { readonly signature: string };
}

const signatureBytes = 64;

/**
 * The user may edit the fee, the gas and the memo in the wallet, and nothing else.
 * @throws ChainError `SIGNER_REFUSED`
 */
export function txFromSigned(answer: Signed, draft: TxDraft): Uint8Array {
  const { body, authInfo, raw } = decode(answer);
  const [signer, ...others] = authInfo.signerInfos;
  if (!equalBytes(raw.bodyBytes, bodyBytesOf({ ...draft, memo: body.memo }))) {
    throw answeredWrongly("changed the messages");
  }
  if (signer?.sequence !== draft.sequence || others.length > 0) {
    throw answeredWrongly("changed the sequence or the signers");
  }
  if (authInfo.fee?.payer !== "" || authInfo.fee.granter !== (draft.feeGranter ?? "")) {
    throw answeredWrongly("changed who pays the fee");
  }
  if (raw.signatures[0]?.length !== signatureBytes) throw answeredWrongly("returned no signature");
  return txRawWire.encode(raw);
}

// oxlint-disable-next-line typescript/explicit-function-return-type -- the tables give the type
function decode(answer: Signed) {
  try {
    // An extension's arrays may come from another realm.
    const bodyBytes = Uint8Array.from(answer.signed.bodyBytes);
    const authInfoBytes = Uint8Array.from(answer.signed.authInfoBytes);
    // With an Ethereum key, Keplr appends the recovery id.
    const signatures = [bytesFromBase64(answer.signature.signature).slice(0, signatureBytes)];
    const raw = { bodyBytes, authInfoBytes, signatures };
    return {
      raw,
      body: txBodyWire.decode(bodyBytes),
      authInfo: authInfoWire.decode(authInfoBytes),
    };
  } catch (cause) {
    throw answeredWrongly("returned a malformed transaction", cause);
  }
}
