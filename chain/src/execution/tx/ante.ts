/**
 * The ante handler: the checks before a transaction's messages run. They follow the SDK's order,
 * which determines the error a client sees and what a failing transaction pays. Its writes persist
 * if the messages fail, and are rolled back if it fails itself.
 */
import { base64FromBytes, bytesFromText, equalBytes } from "#base";
import type { AuthParams } from "#codec";
import type { Address } from "#types";
import { countKeys, equalKeys, type AccountKey } from "./account-key.ts";
import type { Addresses } from "../module/addresses.ts";
import { coinsToText } from "../module/coins.ts";
import { Events } from "../module/events.ts";
import { isEnough, requiredFees, type GasPrices } from "./gas-price.ts";
import type { Account, Payment } from "../module/keepers.ts";
import { limits } from "../limits.ts";
import { refusals, TxError } from "../module/refusals.ts";
import { countSigning, memberSignatures, signatureFault } from "./signatures.ts";
import { sizeOnceSigned } from "./signed-size.ts";
import type { Signer } from "./signer.ts";
import type { Transaction, AnteRun } from "./admission.ts";

interface Signing {
  readonly index: number;
  readonly signer: Signer;
  readonly account: Account;
  readonly key: AccountKey | undefined;
  readonly signature: Uint8Array;
}

type FeePayment = Omit<Payment, "to">;

/** A placeholder for an unknown key, of the largest single key type. */
const anyKey: AccountKey = { kind: "ethsecp256k1", bytes: new Uint8Array(33).fill(2) };

/** The admission check for transactions signed by accounts. @throws TxError */
export function runAnte(run: AnteRun): void {
  checkForm(run);
  const { params } = run;
  const payer = deductFee(run);
  const signings = resolveSigners(run, payer);
  checkSignatureCount(signings, params);
  if (run.mode === "simulate") consumeMissingSizeGas(run, signings);
  for (const signing of signings) consumeSignatureGas(run, { signing, params });
  for (const signing of signings) checkSignature(run, signing);
  for (const { account, key } of signings) {
    const { address, number, sequence, module } = account;
    const used = { address, number, sequence: sequence + 1n, publicKey: key, module };
    run.services.accounts.put(run.context.store, used);
  }
}

/** The checks common to every `TxRaw`, with or without an account. @throws TxError */
export function checkForm(run: AnteRun): void {
  if (run.mode !== "recheck") checkShape(run);
  checkTimeout(run);
  const { params } = run;
  checkMemo(run.transaction, params);
  run.context.gas.consume(sizeGas(run.transaction.bytes.length, params), "txSize");
}

function checkShape({ transaction, mode, gasMax }: AnteRun): void {
  const { fee, signers, signatures, signerInfos, extensionOptions } = transaction;
  if (mode !== "simulate" && fee.gasLimit > gasMax && fee.gasLimit <= limits.gasWantedMax) {
    const detail = `tx gas limit ${fee.gasLimit} exceeds block max gas ${gasMax}`;
    throw new TxError(refusals.INVALID_GAS_LIMIT, detail);
  }
  if (extensionOptions > 0) throw new TxError(refusals.UNKNOWN_EXTENSION_OPTIONS);
  if (fee.gasLimit > limits.gasWantedMax) {
    const detail = `invalid gas supplied; ${fee.gasLimit} > ${limits.gasWantedMax}`;
    throw new TxError(refusals.INVALID_REQUEST, detail);
  }
  if (signatures.length === 0) throw new TxError(refusals.NO_SIGNATURES);
  if (signatures.length !== signers.length) {
    const detail = `wrong number of signers; expected ${signers.length}, got ${signatures.length}`;
    throw new TxError(refusals.UNAUTHORIZED, detail);
  }
  if (signerInfos.length !== signers.length) {
    const [expected, got] = [signers.length, signerInfos.length];
    const detail = `invalid number of signer;  expected: ${expected}, got ${got}`;
    throw new TxError(refusals.UNAUTHORIZED, detail);
  }
}

function checkTimeout({ transaction, context }: AnteRun): void {
  const { timeoutHeight } = transaction;
  const { height } = context.block;
  if (timeoutHeight === 0n || height <= timeoutHeight) return;
  const detail = `block height: ${height}, timeout height: ${timeoutHeight}`;
  throw new TxError(refusals.TX_TIMEOUT_HEIGHT, detail);
}

function checkMemo({ memo }: Transaction, params: AuthParams): void {
  if (memo === "") return;
  const length = bytesFromText(memo).length;
  if (BigInt(length) <= params.maxMemoCharacters) return;
  const detail =
    `maximum number of characters is ${params.maxMemoCharacters} ` +
    `but received ${length} characters`;
  throw new TxError(refusals.MEMO_TOO_LARGE, detail);
}

function sizeGas(size: number, { txSizeCostPerByte }: AuthParams): number {
  return size * Number(txSizeCostPerByte);
}

/** Charges a simulation for the bytes that signatures and fee will add. */
function consumeMissingSizeGas(run: AnteRun, signings: readonly Signing[]): void {
  const { transaction, services, gasMax, context, params } = run;
  const { bytes } = transaction;
  const keys = signings.map(({ key = anyKey }) => key);
  const fee = requiredFees(services.pricesOfPool, gasMax);
  const size = sizeOnceSigned(bytes, { keys, fee, gasLimit: gasMax });
  context.gas.consume(sizeGas(size - bytes.length, params), "txSize");
}

/** Returns the payer's account. */
function deductFee(run: AnteRun): Account {
  const { transaction, context, services, mode } = run;
  const { fee } = transaction;
  if (mode !== "simulate") checkFee(run);
  if (fee.granterText !== "" && services.useFeeGrant === undefined) {
    throw new TxError(refusals.INVALID_REQUEST, "fee grants are not enabled");
  }
  const { addresses } = context.block;
  const source = feeSourceOf(transaction, addresses);
  const payer = services.accounts.get(context.store, fee.payer);
  if (payer === undefined) {
    const detail = `fee payer address: ${addresses.text(fee.payer)} does not exist`;
    throw new TxError(refusals.UNKNOWN_ADDRESS, detail);
  }
  if (fee.coins.length === 0 && mode === "simulate") rehearseFee(run, source);
  else payFee(run, { from: source, coins: fee.coins });
  if (!context.events.isSilent) {
    context.events.emit("tx", {
      fee: coinsToText(fee.coins),
      fee_payer: addresses.text(source),
    });
  }
  return payer;
}

/** The account whose coins pay the fee: the granter, if there is one. */
export function feeSourceOf({ fee }: Transaction, addresses: Addresses): Address {
  return fee.granterText === "" ? fee.payer : addresses.require(fee.granterText, "fee granter");
}

/** @throws TxError `INSUFFICIENT_FEE` */
export function checkFee({ transaction, services, mode }: AnteRun): void {
  refuseLowFee(transaction, services.chainGasPrices);
  if (mode !== "deliver") refuseLowFee(transaction, services.gasPrices);
}

function refuseLowFee({ fee }: Transaction, prices: GasPrices): void {
  if (isEnough(fee.coins, { prices, gas: fee.gasLimit })) return;
  const wanted = coinsToText(requiredFees(prices, fee.gasLimit));
  const got = coinsToText(fee.coins);
  const detail = `insufficient fees; got: ${got} required: ${wanted}`;
  throw new TxError(refusals.INSUFFICIENT_FEE, detail);
}

/**
 * A simulation has no fee yet, but its estimate must include the gas of paying one. So one unit is
 * paid and rolled back, without events.
 */
function rehearseFee(run: AnteRun, from: Address): void {
  const { overlay, context } = run;
  const { denom } = context.block.chain;
  const mark = overlay.mark();
  try {
    const coins = [{ denom, amount: 1n }];
    payFee({ ...run, context: { ...context, events: Events.silent } }, { from, coins });
  } catch (error) {
    if (!(error instanceof TxError) || error.code !== refusals.INSUFFICIENT_FUNDS.code) throw error;
  }
  overlay.revert(mark);
}

function useGrant({ transaction, context, services }: AnteRun, { from, coins }: FeePayment): void {
  const { messages, fee } = transaction;
  try {
    services.useFeeGrant?.(context, { granter: from, grantee: fee.payer, fee: coins, messages });
  } catch (error) {
    if (!(error instanceof TxError)) throw error;
    const [granter, grantee] = [from, fee.payer].map((one) => context.block.addresses.text(one));
    throw error.within(`${granter} does not allow to pay fees for ${grantee}`);
  }
}

function payFee(run: AnteRun, payment: FeePayment): void {
  const { transaction, context, services } = run;
  const { from, coins } = payment;
  if (!equalBytes(from, transaction.fee.payer)) useGrant(run, payment);
  if (coins.length === 0) return;
  try {
    services.coins.pay(context, { from, to: services.feeCollector, coins });
  } catch (error) {
    if (!(error instanceof TxError) || error.code === refusals.OUT_OF_GAS.code) throw error;
    throw new TxError(refusals.INSUFFICIENT_FUNDS, error.message);
  }
}

function resolveSigners(run: AnteRun, payer: Account): readonly Signing[] {
  const { transaction, context } = run;
  return transaction.signers.map((address, index) => {
    const signing = resolveSigner(run, { address, index, payer });
    if (!context.events.isSilent) tellSigner(run, signing);
    return signing;
  });
}

function tellSigner({ context }: AnteRun, { account, signer, key, signature }: Signing): void {
  const text = context.block.addresses.text(account.address);
  // This event persists if the messages fail, so a search by sender finds failed transactions.
  context.events.emit("message", { sender: text });
  context.events.emit("tx", { acc_seq: `${text}/${account.sequence}` });
  context.events.emit("tx", { signature: base64FromBytes(signature) });
  const { modeInfo } = signer;
  if (key?.kind !== "multisig" || modeInfo === undefined) return;
  // As in the SDK, index each multisig member's signature too. Events affect no hash.
  for (const part of memberSignatures({ key, modeInfo, signature })) {
    context.events.emit("tx", { signature: base64FromBytes(part) });
  }
}

function resolveSigner(
  { transaction, context, services, mode }: AnteRun,
  place: { readonly address: Address; readonly index: number; readonly payer: Account },
): Signing {
  const { address, index, payer } = place;
  const isPayer = equalBytes(address, payer.address);
  const account = isPayer ? payer : services.accounts.get(context.store, address);
  const { addresses } = context.block;
  if (account === undefined) {
    const detail = `account ${addresses.text(address)} does not exist`;
    throw new TxError(refusals.UNKNOWN_ADDRESS, detail);
  }
  const signer = transaction.signerInfos[index];
  const signature = transaction.signatures[index];
  if (signer === undefined || signature === undefined) throw new TxError(refusals.NO_SIGNATURES);
  const { publicKey } = signer;
  if (publicKey !== undefined && mode !== "simulate" && !isKeyOf(account, signer)) {
    const text = addresses.text(address);
    const detail = `pubKey does not match signer address ${text} with signer index: ${index}`;
    throw new TxError(refusals.INVALID_PUBKEY, detail);
  }
  const key = account.publicKey ?? publicKey ?? (mode === "simulate" ? anyKey : undefined);
  return { index, signer, account, key, signature };
}

function isKeyOf(account: Account, signer: Signer): boolean {
  const { publicKey } = signer;
  if (publicKey === undefined) return false;
  if (account.publicKey !== undefined) return equalKeys(account.publicKey, publicKey);
  const derived = signer.keyAddress();
  return derived !== undefined && equalBytes(derived, account.address);
}

function checkSignatureCount(signings: readonly Signing[], params: AuthParams): void {
  const count = signings.reduce(
    (sum, { key }) => sum + (key === undefined ? 1 : countKeys(key)),
    0,
  );
  if (BigInt(count) <= params.txSigLimit) return;
  const detail = `signatures: ${count}, limit: ${params.txSigLimit}`;
  throw new TxError(refusals.TOO_MANY_SIGNATURES, detail);
}

function consumeSignatureGas(
  { context }: AnteRun,
  paying: { readonly signing: Signing; readonly params: AuthParams },
): void {
  const { signing, params } = paying;
  const secp256k1Cost = Number(params.sigVerifyCostSecp256k1);
  if (signing.key === undefined) {
    throw new TxError(refusals.INVALID_PUBKEY, "pubkey on account is not set");
  }
  switch (signing.key.kind) {
    case "secp256k1":
      context.gas.consume(secp256k1Cost, "ante verify: secp256k1");
      return;
    case "ethsecp256k1":
      context.gas.consume(secp256k1Cost, "ante verify: ethsecp256k1");
      return;
    case "ed25519":
      context.gas.consume(Number(params.sigVerifyCostEd25519), "ante verify: ed25519");
      throw new TxError(refusals.INVALID_PUBKEY, "ED25519 public keys are unsupported");
    case "multisig": {
      const count = countSigning(signing.key, signing.signer.modeInfo);
      context.gas.consume(secp256k1Cost * count, "ante verify: multisig");
    }
  }
}

function checkSignature(run: AnteRun, signing: Signing): void {
  const { mode } = run;
  const { signer, account, key, signature } = signing;
  const expected = run.sequenceNext?.(account.address) ?? account.sequence;
  if (signer.sequence < account.sequence || signer.sequence > expected) {
    const got = signer.sequence;
    const detail = `account sequence mismatch, expected ${expected}, got ${got}`;
    throw new TxError(refusals.WRONG_SEQUENCE, detail);
  }
  if (mode === "simulate" || mode === "recheck") return;
  requireSignature(run, { signer, key, signature, accountNumber: account.number });
}

/** Verifies against the sequence in the signer info. @throws TxError `UNAUTHORIZED` */
export function requireSignature(
  { transaction, context, services }: AnteRun,
  signing: Pick<Signing, "signer" | "key" | "signature"> & { readonly accountNumber: bigint },
): void {
  const { signer, key, signature, accountNumber } = signing;
  const { modeInfo, sequence } = signer;
  if (key === undefined || modeInfo === undefined) {
    throw new TxError(refusals.UNAUTHORIZED, "a signer names neither key nor mode");
  }
  const accepted = { key, accountNumber };
  if (signer.isAccepted(accepted)) return;
  const { chainId } = context.block.chain;
  const facts = { chainId, accountNumber, sequence };
  const claim = { transaction, key, modeInfo, signature, facts };
  const fault = signatureFault(claim, services.crypto);
  if (fault !== undefined) throw new TxError(refusals.UNAUTHORIZED, faultText(claim, fault));
  signer.accept(accepted);
}

function faultText(claim: Parameters<typeof signatureFault>[0], fault: string): string {
  const { accountNumber, sequence, chainId } = claim.facts;
  const please = `signature verification failed; please verify account number (${accountNumber})`;
  return claim.modeInfo.single?.mode === 127
    ? `${please}, sequence (${sequence}) and chain-id (${chainId})`
    : `${please} and chain-id (${chainId}): (${fault})`;
}
