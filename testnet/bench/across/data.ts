/** Watches a cluster for the benchmark's keys, and grants write access to them. */
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { dataMethods, DataNode, grantMethods } from "@pyralog/sdk/data";

const [from, to] = ["/bench/", "/bench0"];
const waitMsMax = 60_000;

export class Data {
  readonly #node: DataNode;
  #seen = 0;
  #waiting: { readonly count: number; readonly resolve: () => void } | undefined;

  constructor(address: string) {
    this.#node = new DataNode(address);
    this.#follow().catch(() => undefined);
  }

  async grant(account: Uint8Array): Promise<void> {
    const grant = { account, prefix: bytesFromText(from), isReadOnly: false, price: undefined };
    await this.#node.call(grantMethods.grant, { grant });
  }

  get seen(): number {
    return this.#seen;
  }

  /** Resolves once `count` keys have been written in total. @throws on timeout */
  until(count: number): Promise<void> {
    if (this.#seen >= count) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const late = setTimeout(() => {
        reject(new Error(`${this.#seen} of ${count} keys after a minute: was one aborted?`));
      }, waitMsMax);
      const end = (): void => {
        clearTimeout(late);
        resolve();
      };
      this.#waiting = { count, resolve: end };
    });
  }

  close(): void {
    this.#node.close();
  }

  async #follow(): Promise<void> {
    const [key, rangeEnd] = [bytesFromText(from), bytesFromText(to)];
    const createRequest = { ...etcd.watchCreateRequestWire.empty(), key, rangeEnd };
    const request = { ...etcd.watchRequestWire.empty(), createRequest };
    for await (const { events } of this.#node.follow(dataMethods.watch, request)) {
      this.#seen += events.length;
      if (this.#waiting !== undefined && this.#seen >= this.#waiting.count) this.#waiting.resolve();
    }
  }
}
