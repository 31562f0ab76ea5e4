/**
 * The whole application with a real sequencer, in this process. A proof is a hash of its public
 * inputs, any STARK holds, and a block follows each look that a wallet takes at the rollup.
 */
import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import {
  bytesFromBase64,
  bytesFromHex,
  bytesFromText,
  concatBytes,
  equalBytes,
  hexFromBytes,
  ok,
  refused,
} from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import type { JsonObject } from "@pyralog/chain/types";
import { starkKeyId } from "@pyralog/circuits/stark";
import { noMetrics } from "@pyralog/node/ports";
import {
  SequencerDriver,
  type SequencerOptions,
  type SequencerPorts,
  type StoredOperation,
} from "@pyralog/node/validator/sequencer";
import { aPerson, chainId } from "@pyralog/testnet/kit";
import { ClientError, numberAt, textAt, type Rpc } from "#client";
import { WholeChain } from "./a-whole-chain.ts";

export const payer = aPerson("sequencer");

function proofOf(inputs: readonly bigint[]): Uint8Array {
  const proof = new Uint8Array(256);
  proof.set(sha256(bytesFromText(inputs.join())));
  return proof;
}

export class RollupChain implements Rpc {
  readonly url = "http://rollup";
  readonly chain: WholeChain;
  /** The sequencer's disk. */
  readonly disk = new Map<bigint, StoredOperation>();
  /** While set, no proof ends. */
  isProverStuck = false;
  /** This many proofs still finish. */
  proofsLeft = 0;
  /** Sees each call first; an answer other than undefined replaces the real one. */
  intercept: (method: string) => unknown = () => undefined;
  #driver: SequencerDriver | undefined;

  /** Each account has 1,000 PYR. */
  constructor(accounts: readonly string[], { rollups, ...params }: JsonObject = {}) {
    const rollup = { params, ...(rollups !== undefined && { rollups }) };
    this.chain = new WholeChain([payer.address, ...accounts], { rollup });
    this.chain.isValid = ({ key, inputs, proof }) =>
      key === starkKeyId || equalBytes(proof, proofOf(inputs));
  }

  async startSequencer(options: Partial<SequencerOptions> = {}): Promise<void> {
    await this.stopSequencer();
    const usual = { chainId, rollupId: 0n, payer: payer.bytes, payerAddress: payer.address };
    const limits = { operationFee: 0n, operationsMax: 100, batchDelayMs: 0, provingKey: "" };
    this.#driver = await SequencerDriver.open({ ...usual, ...limits, ...options }, this.#ports());
  }

  async stopSequencer(): Promise<void> {
    const driver = this.#driver;
    this.#driver = undefined;
    await driver?.stop();
  }

  async call(method: string, params: Readonly<Record<string, unknown>> = {}): Promise<unknown> {
    // A test that polls must not starve timers and I/O.
    await setImmediate();
    const replaced: unknown = await this.intercept(method);
    if (replaced !== undefined) return replaced;
    if (method.startsWith("rollup_")) return this.#askSequencer(method, params);
    if (params["path"] === "/pyralog.rollup.v1.Query/Rollup") this.chain.blocks(1);
    const answer = await this.chain.call(method, params);
    if (method !== "abci_query" || String(params["path"]).endsWith("/Rollup"))
      this.#driver?.block();
    return answer;
  }

  async #askSequencer(method: string, params: Readonly<Record<string, unknown>>): Promise<unknown> {
    const calls: Record<string, () => Parameters<SequencerDriver["ask"]>[0]> = {
      rollup_status: () => ({ kind: "status" }),
      rollup_account: () => ({ kind: "account", owner: bytesFromHex(String(params["owner"])) }),
      rollup_operation: () => ({ kind: "operation", hash: bytesFromHex(String(params["hash"])) }),
      rollup_submit: () => {
        return { kind: "submit", operation: bytesFromBase64(String(params["operation"])) };
      },
    };
    const call = calls[method]?.() ?? assert.fail(method);
    const rollupId = BigInt(Number(params["rollup_id"] ?? 0));
    const answer =
      (await this.#driver?.ask({ ...call, rollupId })) ?? refused("NOT_A_SEQUENCER: It is off.");
    if (answer.kind === "ok") return answer.value;
    throw new ClientError({ code: "RPC_REFUSED", message: answer.error });
  }

  #ports(): SequencerPorts {
    return {
      query: async (path, data) => {
        const answer = await this.chain.call("abci_query", { path, data: hexFromBytes(data) });
        return numberAt(answer, "response", "code") === 0
          ? ok(bytesFromBase64(textAt(answer, "response", "value")))
          : refused(textAt(answer, "response", "log"));
      },
      submit: (message) => {
        const { code, log } = this.chain.tries(payer, message);
        return Promise.resolve(
          code === 0 ? { kind: "included" } : { kind: "refused", reason: log },
        );
      },
      store: {
        load: () => Promise.resolve([...this.disk.values()]),
        save: (operation) => Promise.resolve(void this.disk.set(operation.sequence, operation)),
        erase: (sequences) => Promise.resolve(sequences.forEach((one) => this.disk.delete(one))),
      },
      prover: {
        prepareKey: () => Promise.resolve(),
        proveStark: ({ prefix }) => Promise.resolve(concatBytes([prefix, new Uint8Array(1000)])),
        prove: ({ publicInputs }, { signal }) =>
          new Promise((resolve, reject) => {
            signal.addEventListener("abort", () => reject(new Error("stopped")));
            if (signal.aborted) reject(new Error("stopped"));
            else if (!this.isProverStuck || this.proofsLeft-- > 0) resolve(proofOf(publicInputs));
          }),
      },
      clock: { monotonicMs: () => performance.now() },
      log: { write: () => undefined },
      metrics: noMetrics,
      failed: (error) => assert.fail(String(error)),
    };
  }
}
