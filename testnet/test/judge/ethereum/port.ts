/** One of the two Ethereum ports, and the parts of its answers that must be equal. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

interface Answer {
  readonly result?: unknown;
  readonly error?: { readonly code: number; readonly message: string; readonly data?: string };
}

export class Port {
  readonly url: string;

  constructor(url: string) {
    this.url = url;
  }

  async answer(method: string, ...params: readonly unknown[]): Promise<Answer> {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    const headers = { "content-type": "application/json" };
    const response = await fetch(this.url, { method: "POST", headers, body });
    return JSON.parse(await response.text());
  }

  async result(method: string, ...params: readonly unknown[]): Promise<unknown> {
    const { result, error } = await this.answer(method, ...params);
    assert.equal(error, undefined, `${this.url} refuses ${method}: ${error?.message}`);
    return result;
  }

  /** Sends all of them in order, then waits for their receipts. */
  async execute(transactions: readonly string[]): Promise<readonly unknown[]> {
    const hashes: unknown[] = [];
    for (const raw of transactions) hashes.push(await this.result("eth_sendRawTransaction", raw));
    const receipts: unknown[] = [];
    for (const hash of hashes) receipts.push(await this.#receipt(hash));
    return receipts;
  }

  async #receipt(hash: unknown): Promise<unknown> {
    for (;;) {
      const receipt = await this.result("eth_getTransactionReceipt", hash);
      if (receipt !== null) return receipt;
      await sleep(50);
    }
  }
}

/** Without what depends on the block that it happened to be in. */
export function comparableReceipt(receipt: unknown): unknown {
  const { type, status, gasUsed, from, to, contractAddress, logs, logsBloom } = Object(receipt);
  const written = logs.map((log: unknown) => {
    const { address, topics, data } = Object(log);
    return { address, topics, data };
  });
  return { type, status, gasUsed: Number(gasUsed), from, to, contractAddress, written, logsBloom };
}

/** Anvil words its errors differently. What clients decode is the data of a revert. */
export function comparableAnswer({ result, error }: Answer): unknown {
  if (error !== undefined) {
    const { code, data = "0x" } = error;
    return data === "0x" ? "failed" : { code, data };
  }
  if (typeof result !== "object" || result === null || !("tx" in result)) return { result };
  const { type, chainId, nonce, to, value, gas, input, accessList, authorizationList } = Object(
    result.tx,
  );
  return { type, chainId, nonce, to, value, gas, input, accessList, authorizationList };
}
