/**
 * Sends the transactions of one event loop iteration as one request, nested in an outer one. Each
 * keeps its own compares, and succeeds or fails alone. etcd evaluates all compares before the first
 * write, so transactions that could affect each other go in separate requests.
 */
import { latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClientError } from "#client";
import { hasStatus } from "#data";

type Send = (request: etcd.TxnRequest) => Promise<etcd.TxnResponse>;

interface Waiting {
  readonly request: etcd.TxnRequest;
  readonly resolve: (response: Promise<etcd.TxnResponse> | etcd.TxnResponse) => void;
  readonly reject: (error: unknown) => void;
}

interface Batch {
  readonly waiting: Waiting[];
  readonly compared: Set<string>;
  readonly written: Set<string>;
  operations: number;
  bytes: number;
}

/** etcd allows 128 operations in the outer and any one inner transaction together, and 1.5 MiB. */
const [operationsMax, bytesMax] = [64, 256 * 1024];

export class Batcher {
  readonly #send: Send;
  #open: Batch | undefined;

  constructor(send: Send) {
    this.#send = send;
  }

  /** The request must compare and write single keys only, and have no failure branch. */
  add(request: etcd.TxnRequest): Promise<etcd.TxnResponse> {
    const compared = request.compare.map(({ key }) => latin1FromBytes(key));
    const written = request.success
      .map(({ requestPut, requestDeleteRange }) => requestPut ?? requestDeleteRange)
      .filter((write) => write !== undefined)
      .map(({ key }) => latin1FromBytes(key));
    const bytes = request.success.reduce((sum, operation) => sum + bytesOf(operation), 0);
    const open = this.#open;
    const fits =
      open !== undefined &&
      open.operations + request.success.length <= operationsMax &&
      open.bytes + bytes <= bytesMax &&
      !compared.some((key) => open.written.has(key)) &&
      !written.some((key) => open.written.has(key) || open.compared.has(key));
    const batch = fits ? open : this.#begin();
    for (const key of compared) batch.compared.add(key);
    for (const key of written) batch.written.add(key);
    batch.operations += request.success.length;
    batch.bytes += bytes;
    return new Promise((resolve, reject) => batch.waiting.push({ request, resolve, reject }));
  }

  #begin(): Batch {
    const keys = { compared: new Set<string>(), written: new Set<string>() };
    const batch: Batch = { ...keys, waiting: [], operations: 0, bytes: 0 };
    this.#open = batch;
    setImmediate(() => {
      if (this.#open === batch) this.#open = undefined;
      void this.#flush(batch.waiting);
    });
    return batch;
  }

  async #flush(waiting: readonly Waiting[]): Promise<void> {
    if (waiting.length === 1) return this.#sendEach(waiting);
    const empty = etcd.requestOpWire.empty();
    const success = waiting.map(({ request }) => ({ ...empty, requestTxn: request }));
    try {
      const { header, responses } = await this.#send({ compare: [], success, failure: [] });
      for (const [at, { resolve, reject }] of waiting.entries()) {
        const response = responses[at]?.responseTxn;
        if (response !== undefined) resolve({ ...response, header });
        else
          reject(new ClientError({ code: "ANSWER_MALFORMED", message: "a response is missing" }));
      }
    } catch (error) {
      // One bad transaction, with a missing lease for example, fails the whole request.
      const isRefused = error instanceof ClientError && error.code === "DATA_REFUSED";
      if (isRefused && !hasStatus(error, "unavailable")) return this.#sendEach(waiting);
      for (const { reject } of waiting) reject(error);
    }
    return undefined;
  }

  #sendEach(waiting: readonly Waiting[]): void {
    for (const { request, resolve } of waiting) resolve(this.#send(request));
  }
}

function bytesOf({ requestPut, requestDeleteRange, requestRange }: etcd.RequestOp): number {
  if (requestPut !== undefined) return requestPut.key.length + requestPut.value.length;
  const range = requestDeleteRange ?? requestRange;
  return range === undefined ? 0 : range.key.length + range.rangeEnd.length;
}
