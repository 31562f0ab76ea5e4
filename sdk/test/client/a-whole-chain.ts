/**
 * A node's RPC before the whole application, in this process: what is sent is checked, and is in
 * the next block. A block comes a second after the other, and both validators sign each.
 */
import assert from "node:assert/strict";
import {
  base64FromBytes,
  bytesFromBase64,
  bytesFromHex,
  defined,
  finish,
  hexFromBytes,
} from "@pyralog/chain/base";
import type { FinalizeBlockRequest, FinalizeBlockResponse, OwedProof } from "@pyralog/chain/abci";
import { bytesFromBech32, sha256 } from "@pyralog/chain/crypto";
import {
  createAddress,
  createHeight,
  createPower,
  createPublicKey,
  validatorAddress,
  type JsonObject,
  type TxResult,
} from "@pyralog/chain/types";
import type { Rpc } from "#client";
import {
  aValidator,
  Chain,
  chainId,
  finishLater,
  type AnyMessage,
  type Person,
} from "@pyralog/testnet/kit";
import { EventLog } from "./event-log.ts";

const unit = 10n ** 18n;
const power = 10n;
const names = ["c0", "c1"] as const;

export class WholeChain implements Rpc {
  readonly url = "http://whole";
  /** Validators that `commit` shows as absent. */
  readonly silent = new Set<string>();
  /** Members of the engine's set that the staking module does not know. */
  readonly unstaked = new Set<string>();
  /** Judges the proofs that a transaction carries. */
  isValid: (proof: OwedProof) => boolean = () => false;
  readonly index = new EventLog();
  readonly #chain: Chain;

  /** The first account runs the validator c0, the second c1; each has 1,000 PYR besides. */
  constructor(accounts: readonly string[], sections: JsonObject = {}) {
    const validators = names.map((name, index) => {
      const operator = createAddress(bytesFromBech32(accounts[index] ?? "").bytes);
      return { ...aValidator(name, power), operator };
    });
    this.#chain = new Chain({
      genesis: {
        accounts: accounts.map((address) => ({ address, amount: 1000n * unit })),
        validators,
        prefix: bytesFromBech32(accounts[0] ?? "").prefix,
      },
      sections: {
        gov: { params: { voting_period: "8s", expedited_voting_period: "4s" } },
        mint: {},
        ...sections,
      },
    });
    this.blocks(2);
  }

  /** In the next block, which gives it a success. */
  does(from: Person, message: AnyMessage): void {
    const { code, log } = this.tries(from, message);
    assert.deepEqual([code, log], [0, ""]);
  }

  /** In the next block, whatever becomes of it. */
  tries(from: Person, message: AnyMessage): TxResult {
    const sequences = [this.#chain.account(from).sequence];
    const tx = this.#chain.tx({
      messages: [message],
      signers: [from],
      sequences,
      gas: 10_000_000n,
    });
    this.#judge(tx);
    return defined(this.#block([tx])[0], "a block answers for each tx");
  }

  #judge(tx: Uint8Array): void {
    const { owed = [] } = this.#chain.check(tx, "trial");
    this.#chain.application.settle(owed.map((one) => ({ id: one.id, isValid: this.isValid(one) })));
  }

  /** Makes the next block so much later. */
  skip(seconds: number): void {
    this.#chain.lateSeconds += BigInt(seconds);
    this.blocks(1);
  }

  blocks(count: number): void {
    for (let done = 0; done < count; done++) this.#block([]);
  }

  #block(txs: readonly Uint8Array[]): readonly TxResult[] {
    return this.#decided(txs, finish(this.#chain.application.finalizeBlock(this.#request(txs))));
  }

  /** As `#block`, also where contracts run: they take more than one turn. */
  async #blockLater(txs: readonly Uint8Array[]): Promise<readonly TxResult[]> {
    const work = this.#chain.application.finalizeBlock(this.#request(txs));
    return this.#decided(txs, await finishLater(work));
  }

  #request(txs: readonly Uint8Array[]): FinalizeBlockRequest {
    const votes = names.map((name) => {
      const publicKey = createPublicKey({ type: "ed25519", bytes: aValidator(name).publicKey });
      const validator = { address: validatorAddress(publicKey), power: createPower(power) };
      return { validator, blockIdFlag: "commit" as const };
    });
    return { ...this.#chain.blockRequest(txs), decidedLastCommit: { round: 0, votes } };
  }

  #decided(txs: readonly Uint8Array[], response: FinalizeBlockResponse): readonly TxResult[] {
    assert.deepEqual(response.loud, []);
    this.#chain.commit();
    this.index.add({ height: this.#chain.height, txs, response });
    return response.txResults;
  }

  async call(method: string, params: Readonly<Record<string, unknown>> = {}): Promise<unknown> {
    await Promise.resolve();
    switch (method) {
      case "status":
        return this.#status();
      case "validators":
        return this.#validators();
      case "commit":
        return this.#commit();
      case "abci_query":
        return this.#query(String(params["path"]), bytesFromHex(String(params["data"])));
      case "broadcast_tx_sync":
        return this.#broadcast(bytesFromBase64(String(params["tx"])));
      case "tx":
        return this.index.tx(hexFromBytes(bytesFromBase64(String(params["hash"]))).toUpperCase());
      case "tx_confirmations":
        return { mines: false };
      default:
        return this.index.call(method, params);
    }
  }

  #validators(): unknown {
    const validators = [...names, ...this.unstaked].map((name) => ({
      address: consensusAddressOf(name),
      voting_power: String(power),
    }));
    return { validators, total: String(validators.length) };
  }

  #commit(): unknown {
    const signatures = [...names, ...this.unstaked].map((name) =>
      this.silent.has(name)
        ? { block_id_flag: 1, validator_address: "" }
        : { block_id_flag: 2, validator_address: consensusAddressOf(name) },
    );
    return { signed_header: { commit: { signatures } } };
  }

  #status(): unknown {
    return {
      node_info: { id: "", network: chainId, moniker: "", version: "", other: { dev: "true" } },
      sync_info: {
        latest_block_height: String(this.#chain.height),
        latest_block_time: new Date().toISOString(),
        latest_app_hash: "",
      },
      validator_info: { address: "", voting_power: "0" },
    };
  }

  async #query(path: string, data: Uint8Array): Promise<unknown> {
    const request = { path, data, height: createHeight(0n), prove: false };
    const answer = await finishLater(this.#chain.application.query(request));
    const { code, codespace, log, value } = answer;
    return { response: { code, codespace, log, value: base64FromBytes(value) } };
  }

  async #broadcast(tx: Uint8Array): Promise<unknown> {
    const hash = hexFromBytes(sha256(tx)).toUpperCase();
    this.#judge(tx);
    const { code, codespace, log } = this.#chain.check(tx);
    if (code === 0) await this.#blockLater([tx]);
    return { code, codespace, log, hash };
  }
}

function consensusAddressOf(name: string): string {
  const publicKey = createPublicKey({ type: "ed25519", bytes: aValidator(name).publicKey });
  return hexFromBytes(validatorAddress(publicKey));
}
