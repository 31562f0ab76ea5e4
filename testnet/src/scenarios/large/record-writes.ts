/** Writes records to each node of a fleet through its crashes, and checks that none is lost. */
import { setTimeout as sleep } from "node:timers/promises";
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { GrpcError, type GrpcClient } from "@pyralog/grpc";
import type { Fleet } from "../fleet.ts";
import { ScenarioError } from "../scenario-error.ts";
import { retried, withClient } from "./data-member.ts";
import { storeMethods } from "./store-methods.ts";

/** A cache of a few pages, so that nearly every write reads the table and writes ahead. */
export const tinyCache: Readonly<Record<string, string>> = { "cluster.cache_bytes": "8192" };

/** Round `n` writes `n` to the keys of group `n % groups`, which lie among those of the others. */
const [groups, keysPerGroup] = [25, 40];
const roundsPerCompaction = 20;
const pauseMs = 100;

const keyOf = (group: number, at: number): Uint8Array => bytesFromText(`record/${at}/${group}`);

export class RecordWrites {
  readonly #nodes: readonly { readonly url: string; rounds: number }[];
  readonly #running: Promise<unknown>;
  #isOver = false;

  /** Starts at once. The fleet must serve data. */
  constructor(fleet: Fleet) {
    this.#nodes = fleet.nodes.map(({ data }) => ({ url: `http://${data}`, rounds: 0 }));
    this.#running = Promise.all(this.#nodes.map((node) => this.#write(node)));
    // `check` throws it.
    this.#running.catch(() => undefined);
  }

  get acknowledged(): number {
    return this.#nodes.reduce((sum, { rounds }) => sum + rounds * keysPerGroup, 0);
  }

  end(): void {
    this.#isOver = true;
  }

  /** Call while all nodes run. @throws ScenarioError `DATA_LOST` */
  async check(): Promise<void> {
    this.end();
    await this.#running;
    for (const { url, rounds } of this.#nodes) {
      if (rounds === 0)
        throw new ScenarioError({ code: "TOO_SLOW", message: `${url} took no put` });
      const range = { key: bytesFromText("record/"), rangeEnd: bytesFromText("record0") };
      const request = { ...etcd.rangeRequestWire.empty(), ...range };
      const read = (): Promise<etcd.RangeResponse> =>
        withClient(url, (client) => client.call(storeMethods.range, request));
      const { kvs } = await retried(read, () => undefined);
      const found = new Map(kvs.map(({ key, value }) => [textFromBytes(key), value]));
      for (let round = Math.max(0, rounds - groups); round < rounds; round++) {
        const values = Array.from({ length: keysPerGroup }, (_, at) =>
          Number(textFromBytes(found.get(textFromBytes(keyOf(round % groups, at))) ?? noRound)),
        );
        // The round after the last acknowledged one may have been written, as a whole.
        const isKept = values[0] === round || (values[0] === rounds && round === rounds - groups);
        if (isKept && values.every((value) => value === values[0])) continue;
        const message = `${url} acknowledged round ${round}, but has ${values.join(" ")}`;
        throw new ScenarioError({ code: "DATA_LOST", message });
      }
    }
  }

  async #write(node: { readonly url: string; rounds: number }): Promise<void> {
    while (!this.#isOver) {
      try {
        await withClient(node.url, async (client) => {
          const revision = await writeRound(client, node.rounds);
          if (++node.rounds % roundsPerCompaction > 0) return;
          await client.call(storeMethods.compact, { revision, physical: false });
        });
      } catch (error) {
        if (!(error instanceof GrpcError)) throw error;
      }
      await sleep(pauseMs);
    }
  }
}

const noRound = bytesFromText("-1");

async function writeRound(client: GrpcClient, round: number): Promise<bigint> {
  const value = bytesFromText(String(round).padStart(100, "0"));
  const success = Array.from({ length: keysPerGroup }, (_, at) => ({
    ...etcd.requestOpWire.empty(),
    requestPut: { ...etcd.putRequestWire.empty(), key: keyOf(round % groups, at), value },
  }));
  const request = { ...etcd.txnRequestWire.empty(), success };
  return (await client.call(storeMethods.txn, request)).header?.revision ?? 0n;
}
