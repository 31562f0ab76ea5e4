/** Cosmos transactions (SIGN_MODE_DIRECT) for any key that can sign their bytes. */
import {
  authInfoWire,
  keyWire,
  nodeServiceWires,
  signMode,
  txBodyWire,
  txRawWire,
  txServiceWires,
  type Any,
} from "@pyralog/chain/codec";
import { distributionWires } from "@pyralog/governance/distribution";
import { govWires } from "@pyralog/governance/gov";
import { stakingWires } from "@pyralog/governance/staking";
import { broadcastTx, fetchAccount, findTx, queryApp, txHashOf } from "@pyralog/sdk/client";
import { chain, denom, rpc } from "../chain/head.ts";
import { sleep } from "../site.ts";
import type { Action, Prepared, Wallet } from "./state.ts";

export interface SignDoc {
  readonly bodyBytes: Uint8Array;
  readonly authInfoBytes: Uint8Array;
  readonly chainId: string;
  readonly accountNumber: bigint;
}

interface Key {
  readonly name: string;
  readonly address: string;
  readonly publicKey: Uint8Array;
  readonly isEthereum: boolean;
  /** A wallet may change the fee, so it returns what it has signed. */
  readonly sign: (
    doc: SignDoc,
  ) => Promise<Pick<SignDoc, "bodyBytes" | "authInfoBytes"> & { signature: Uint8Array }>;
}

const waitSecondsMax = 60;

export function cosmosWallet(key: Key): Wallet {
  return { name: key.name, address: key.address, prepare: (action) => prepare(action, key) };
}

async function prepare(action: Action, key: Key): Promise<Prepared> {
  const account = await fetchAccount(rpc(), key.address);
  if (account === undefined)
    throw new Error("This account has no tokens yet, so it cannot pay the fee.");
  const { sequence, accountNumber } = account;
  const bodyBytes = txBodyWire.encode({
    ...txBodyWire.empty(),
    messages: [messageOf(action, key.address)],
  });
  const trial = authInfoOf(key, { sequence, fee: 1n, gasLimit: 0n });
  const txBytes = txRawWire.encode({
    bodyBytes,
    authInfoBytes: trial,
    signatures: [new Uint8Array(0)],
  });
  const { gasInfo } = await queryApp(rpc(), {
    path: "/cosmos.tx.v1beta1.Service/Simulate",
    method: txServiceWires.Simulate,
    request: { tx: new Uint8Array(0), txBytes },
  });
  const gasLimit = ((gasInfo?.gasUsed ?? 0n) * 14n) / 10n;
  const fee = gasLimit * (await fetchGasPrice());
  const authInfoBytes = authInfoOf(key, { sequence, fee, gasLimit });
  const send = async (): Promise<string> => {
    const { signature, ...signed } = await key.sign({
      bodyBytes,
      authInfoBytes,
      chainId: chain().chainId,
      accountNumber,
    });
    const tx = txRawWire.encode({ ...signed, signatures: [signature] });
    await broadcastTx(rpc(), { tx, mode: "sync" }).catch((error: unknown) => {
      // The node may have received the transaction anyway.
      if (!(error instanceof Error && "code" in error && error.code === "ANSWER_LOST")) throw error;
    });
    return awaitTx(async () => txHashOf(tx));
  };
  return { fee, send };
}

/** In base units, rounded up. */
export async function fetchGasPrice(): Promise<bigint> {
  const path = "/cosmos.base.node.v1beta1.Service/Config";
  const { minimumGasPrice } = await queryApp(rpc(), {
    path,
    method: nodeServiceWires.Config,
    request: {},
  });
  const own = minimumGasPrice.split(",").find((price) => price.replace(/^[\d.]+/, "") === denom());
  const [, whole = "0", fraction = ""] = /^(\d+)(?:\.(\d+))?/.exec(own ?? "") ?? [];
  return BigInt(whole) + (/[1-9]/.test(fraction) ? 1n : 0n);
}

/** Waits for the transaction's block. `hashOf` may return undefined until then. */
export async function awaitTx(hashOf: () => Promise<string | undefined>): Promise<string> {
  for (let seconds = 0; seconds < waitSecondsMax; seconds += 0.5) {
    await sleep(500);
    const hash = await hashOf().catch(() => undefined);
    const found = hash === undefined ? undefined : await findTx(rpc(), hash).catch(() => undefined);
    if (found?.code === 0) return found.hash;
    if (found !== undefined) throw new Error(`The transaction failed: ${found.log}`);
  }
  throw new Error(
    "No block holds the transaction yet. Look at your account before you send it again.",
  );
}

function authInfoOf(
  key: Key,
  terms: { sequence: bigint; fee: bigint; gasLimit: bigint },
): Uint8Array {
  const { sequence, fee, gasLimit } = terms;
  const typeUrl = key.isEthereum
    ? "/cosmos.evm.crypto.v1.ethsecp256k1.PubKey"
    : "/cosmos.crypto.secp256k1.PubKey";
  const publicKey = { typeUrl, value: keyWire.encode({ key: key.publicKey }) };
  const modeInfo = { single: { mode: signMode.direct }, multi: undefined };
  const amount = fee === 0n ? [] : [{ denom: denom(), amount: String(fee) }];
  return authInfoWire.encode({
    signerInfos: [{ publicKey, modeInfo, sequence }],
    fee: { amount, gasLimit, payer: "", granter: "" },
    tip: undefined,
  });
}

function messageOf(action: Action, sender: string): Any {
  if (action.kind === "vote") {
    const vote = { proposalId: action.id, voter: sender, option: action.option, metadata: "" };
    return anyOf(govWires.voteMessageWire, vote);
  }
  const pair = { delegatorAddress: sender, validatorAddress: action.validator };
  if (action.kind === "claim") return anyOf(distributionWires.withdrawRewardWire, pair);
  return anyOf(stakingWires.delegateWire, {
    ...pair,
    amount: { denom: denom(), amount: String(action.amount) },
  });
}

function anyOf<Value>(
  wire: { name: string; encode: (value: Value) => Uint8Array },
  value: Value,
): Any {
  return { typeUrl: `/${wire.name}`, value: wire.encode(value) };
}
