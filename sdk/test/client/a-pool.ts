/**
 * The shielded pool beside the fake chain. Its proofs are a hash of what they show; the prover
 * checks the statement itself, so that a wrong one finds no proof.
 */
import assert from "node:assert/strict";
import {
  base64FromBytes,
  bytesFromBase64,
  bytesFromHex,
  bytesFromText,
  equalBytes,
  fromBigEndian,
  hexFromBytes,
} from "@pyralog/chain/base";
import {
  authInfoWire,
  keyWire,
  signDocWire,
  txBodyWire,
  txRawWire,
  type Any,
} from "@pyralog/chain/codec";
import {
  bytesFromBech32,
  createNativeCrypto,
  ethAddress,
  keccak256,
  sha256,
} from "@pyralog/chain/crypto";
import {
  appendLeaves,
  assetOfCoin,
  bytesFromField,
  contextOf,
  emptyFrontier,
  faultOf,
  publicInputsOf,
  rootOf,
  shieldedWires,
} from "@pyralog/circuits/notes";
import type { Rpc } from "#client";
import type { Prover } from "#context";
import type { FakeChain } from "./a-chain.ts";

const { depositWire, transferWire, queryWires } = shieldedWires;
const service = "/pyralog.shielded.v1.Query/";
const gas = 500_000n;
const ownKey = "ab".repeat(32);

function proofOf(inputs: readonly bigint[]): Uint8Array {
  const proof = new Uint8Array(256);
  proof.set(sha256(bytesFromText(inputs.join())));
  return proof;
}

export const standInProver: Prover = {
  async prove(split, { verificationKey, progress }) {
    await Promise.resolve();
    if (verificationKey !== ownKey) throw new Error("Install the version that the network runs.");
    progress({ stage: "Making the proving key", done: 0.5 });
    progress({ stage: "Proving", done: 0 });
    assert.equal(faultOf(split), undefined);
    return proofOf(publicInputsOf(split));
  },
};

interface Said {
  readonly sender: string;
  readonly receiver: string;
  readonly enters: bigint;
  readonly leaves: bigint;
  readonly fee: bigint;
  readonly anchor: Uint8Array;
  readonly nullifiers: readonly Uint8Array[];
  readonly outputs: readonly { readonly commitment: Uint8Array; readonly ciphertext: Uint8Array }[];
  readonly proof: Uint8Array;
}

export class FakePool implements Rpc {
  readonly url = "http://pool";
  readonly chain: FakeChain;
  balance = 0n;
  verificationKey = ownKey;
  /** Empty, as on a chain without a key registry. */
  registered = { provingKeyHash: "", provingKeyUrl: "", developmentKey: false };
  readonly transfers: shieldedWires.StoredTransfer[] = [];
  /** All that was sent to it, whole. */
  readonly sent: Uint8Array[] = [];
  readonly asked: string[] = [];
  readonly searched: string[] = [];
  /** No transaction is found by a search. */
  isPruned = false;
  /** The next page misses its first transfer. */
  leavesOut = false;
  #frontier = emptyFrontier;
  readonly #roots = new Set([rootOf(emptyFrontier)]);
  readonly #spent = new Set<string>();
  readonly #txs = new Map<string, Uint8Array>();
  readonly #crypto = createNativeCrypto();

  constructor(chain: FakeChain) {
    this.chain = chain;
  }

  async call(method: string, params: Readonly<Record<string, unknown>> = {}): Promise<unknown> {
    const path = String(params["path"]);
    if (method === "abci_query" && path.startsWith(service)) {
      const value = this.#answer(path.slice(service.length), bytesFromHex(String(params["data"])));
      return { response: { code: 0, log: "", value: base64FromBytes(value) } };
    }
    if (method === "broadcast_tx_sync") {
      const tx = bytesFromBase64(String(params["tx"]));
      const [message] = txBodyWire.decode(txRawWire.decode(tx).bodyBytes).messages;
      if (message?.typeUrl.startsWith("/pyralog.shielded") === true) return this.#take(tx, message);
    }
    if (method === "tx_search") return this.#search(String(params["query"]));
    if (method === "tx") {
      const hash = hexFromBytes(bytesFromBase64(String(params["hash"]))).toUpperCase();
      const tx = this.#txs.get(hash);
      if (tx !== undefined) return foundTx({ hash, tx, height: this.chain.height });
    }
    return this.chain.call(method, params);
  }

  /** A block with this transfer, unchecked. */
  append({ nullifiers, outputs }: Pick<Said, "nullifiers" | "outputs">): void {
    this.chain.height += 1n;
    const index = BigInt(this.transfers.length);
    this.transfers.push({ index, height: this.chain.height, nullifiers, outputs });
    const leaves = outputs.map(({ commitment }) => fromBigEndian(commitment));
    this.#frontier = appendLeaves({ frontier: this.#frontier, leaves });
    this.#roots.add(rootOf(this.#frontier));
  }

  #search(query: string): unknown {
    this.searched.push(query);
    const txs = [...this.#txs].map(([hash, tx]) => ({ hash, tx: base64FromBytes(tx) }));
    return { txs: this.isPruned ? [] : txs };
  }

  #answer(method: string, data: Uint8Array): Uint8Array {
    this.asked.push(method);
    const total = BigInt(this.transfers.length);
    if (method === "Transfers") {
      const { from, limit } = queryWires.Transfers.request.decode(data);
      const start = Number(from) + (this.leavesOut ? 1 : 0);
      const transfers = this.transfers.slice(start, Number(from) + Math.min(limit, 3));
      return queryWires.Transfers.response.encode({ transfers, total });
    }
    assert.equal(method, "Pool");
    const root = bytesFromField(rootOf(this.#frontier));
    return queryWires.Pool.response.encode({
      balance: this.balance.toString(),
      transfers: total,
      root,
      verificationKey: this.verificationKey,
      gas,
      anchor: root,
      anchorTransfers: total,
      reservations: 0n,
      ...this.registered,
    });
  }

  #take(tx: Uint8Array, message: Any): unknown {
    const hash = hexFromBytes(sha256(tx)).toUpperCase();
    const said = this.#read(tx, message);
    const fault = this.#faultOf(said);
    if (fault !== undefined) return { code: 2, data: "", hash, ...fault };
    this.sent.push(tx);
    for (const nullifier of said.nullifiers) this.#spent.add(hexFromBytes(nullifier));
    this.append(said);
    this.balance += said.enters - said.leaves - said.fee;
    if (said.enters > 0n) this.#pay(said.sender, -said.enters);
    if (said.leaves > 0n) this.#pay(said.receiver, said.leaves);
    this.#txs.set(hash, tx);
    return { code: 0, codespace: "", log: "", data: "", hash };
  }

  #read(tx: Uint8Array, message: Any): Said {
    const { authInfoBytes } = txRawWire.decode(tx);
    const { signerInfos, fee } = authInfoWire.decode(authInfoBytes);
    if (message.typeUrl === `/${depositWire.name}`) {
      const deposit = depositWire.decode(message.value);
      const account = this.chain.accounts.get(deposit.depositor) ?? assert.fail("it is known");
      account.sequence += 1n;
      const enters = BigInt(deposit.amount);
      return { ...deposit, sender: deposit.depositor, receiver: "", enters, leaves: 0n, fee: 0n };
    }
    const transfer = transferWire.decode(message.value);
    assert.equal(fee?.gasLimit, gas);
    assert.equal(signerInfos[0]?.sequence, 0n);
    this.#verifySignature(tx, transfer.sender);
    const paid = BigInt(fee?.amount[0]?.amount ?? 0);
    return { ...transfer, enters: 0n, leaves: BigInt(transfer.amount), fee: paid };
  }

  /** Nobody but who made the proof's key can have signed. */
  #verifySignature(tx: Uint8Array, sender: string): void {
    const { bodyBytes, authInfoBytes, signatures } = txRawWire.decode(tx);
    const key = authInfoWire.decode(authInfoBytes).signerInfos[0]?.publicKey?.value;
    const { key: publicKey } = keyWire.decode(key ?? assert.fail("there is a key"));
    const address = ethAddress(this.#crypto.decompressSecp256k1(publicKey));
    assert.ok(equalBytes(address, bytesFromBech32(sender).bytes));
    const { chainId } = this.chain;
    const signed = signDocWire.encode({ bodyBytes, authInfoBytes, chainId, accountNumber: 0n });
    const signature = signatures[0] ?? assert.fail("there is a signature");
    const digest = keccak256(signed);
    assert.ok(this.#crypto.verifySecp256k1Digest({ publicKey, digest, signature }));
  }

  #faultOf(said: Said): { readonly codespace: string; readonly log: string } | undefined {
    const codespace = "shielded";
    if (!this.#roots.has(fromBigEndian(said.anchor))) return { codespace, log: "unknown anchor" };
    if (said.nullifiers.some((nullifier) => this.#spent.has(hexFromBytes(nullifier)))) {
      return { codespace, log: "a note is spent already" };
    }
    const context = contextOf({
      chainId: this.chain.chainId,
      sender: bytesFromBech32(said.sender).bytes,
      receiver: said.receiver === "" ? new Uint8Array(0) : bytesFromBech32(said.receiver).bytes,
      ciphertexts: said.outputs.map(({ ciphertext }) => ciphertext),
    });
    const inputs = [
      fromBigEndian(said.anchor),
      assetOfCoin,
      said.enters,
      said.leaves,
      said.fee,
      ...said.nullifiers.map(fromBigEndian),
      ...said.outputs.map(({ commitment }) => fromBigEndian(commitment)),
      context,
    ];
    const isProved = equalBytes(proofOf(inputs), said.proof);
    return isProved ? undefined : { codespace: "proof", log: "the proof is not valid" };
  }

  #pay(address: string, apyr: bigint): void {
    if (!this.chain.accounts.has(address)) this.chain.fund(address, 0n);
    const coins = this.chain.accounts.get(address)?.coins;
    coins?.set("apyr", (coins.get("apyr") ?? 0n) + apyr);
  }
}

function foundTx(of: {
  readonly hash: string;
  readonly tx: Uint8Array;
  readonly height: bigint;
}): unknown {
  return {
    hash: of.hash,
    height: String(of.height),
    index: 0,
    tx: base64FromBytes(of.tx),
    tx_result: {
      code: 0,
      codespace: "",
      log: "",
      gas_wanted: "500000",
      gas_used: "500000",
      events: [],
    },
  };
}
