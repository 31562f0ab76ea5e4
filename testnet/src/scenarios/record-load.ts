/** Writes one record after another through every machine of a cluster. */
import { setTimeout as sleep } from "node:timers/promises";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { dataMethods, DataNode } from "@pyralog/sdk/data";
import type { NetworkNode } from "#processes";
import { ScenarioError } from "./scenario-error.ts";

const writersPerNode = 4;
const stillMsMax = 60_000;

interface Written {
  readonly begunMs: number;
  readonly doneMs: number;
  /** The Raft term of the member that responded. */
  readonly term: bigint;
}

interface LeaderLoss {
  /** When the fault was requested, and when the supervisor confirmed it. */
  readonly orderedMs: number;
  readonly confirmedMs: number;
  /** The lost leader's term. */
  readonly term: bigint;
}

/** Opens a connection, which can be used once `ready` resolves. */
type Connect = (address: string) => { readonly data: DataNode; readonly ready?: Promise<void> };

interface LoadOptions {
  /** How long each writer waits between two writes. */
  readonly pauseMs?: number | undefined;
  readonly open?: Connect;
}

const openPlain: Connect = (address) => ({ data: new DataNode(address) });

export class Load {
  static readonly prefix = "load/";
  /** Each key is written once, so each record must have version 1. */
  readonly acknowledged = new Set<string>();
  readonly #writers: readonly Promise<void>[];
  readonly #connections = new Set<DataNode>();
  #last: Written = { begunMs: 0, doneMs: 0, term: 0n };
  #isOver = false;
  readonly #pauseMs: number;
  readonly #open: Connect;

  constructor(nodes: readonly NetworkNode[], { pauseMs = 0, open = openPlain }: LoadOptions = {}) {
    this.#open = open;
    this.#pauseMs = pauseMs;
    this.#writers = nodes.flatMap(({ name, etcd: address }) =>
      Array.from({ length: writersPerNode }, (_, writer) =>
        this.#write(address, `${Load.prefix}${name}/${writer}/`),
      ),
    );
  }

  /**
   * Milliseconds from the fault until a write begun after it is acknowledged in a later term. The
   * term is needed because nodes learn of a cut link only after the supervisor confirms it.
   */
  async goesOn({ orderedMs, confirmedMs, term }: LeaderLoss): Promise<number> {
    while (this.#last.begunMs < confirmedMs || this.#last.term <= term) {
      if (performance.now() - orderedMs > stillMsMax) {
        throw new ScenarioError({ code: "TOO_SLOW", message: "nobody can write any more" });
      }
      await sleep(5);
    }
    return Math.ceil(this.#last.doneMs - orderedMs);
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    for (const connection of this.#connections) connection.close();
    await Promise.all(this.#writers);
  }

  async #write(address: string, keys: string): Promise<void> {
    let data = await this.#connect(address);
    for (let number = 0; !this.#isOver; number++) {
      const key = `${keys}${number}`;
      const pair = { key: bytesFromText(key), value: bytesFromText(key) };
      const begunMs = performance.now();
      try {
        const { header } = await data.call(dataMethods.put, {
          ...etcd.putRequestWire.empty(),
          ...pair,
        });
        this.acknowledged.add(key);
        const doneMs = performance.now();
        const term = header?.raftTerm ?? 0n;
        if (begunMs > this.#last.begunMs) this.#last = { begunMs, doneMs, term };
        if (this.#pauseMs > 0) await sleep(this.#pauseMs);
      } catch {
        // The write's outcome is unknown, so its key is never reused.
        this.#connections.delete(data);
        data.close();
        await sleep(50);
        data = await this.#connect(address);
      }
    }
    data.close();
  }

  /** If signing in fails, so does the next write, which connects again. */
  async #connect(address: string): Promise<DataNode> {
    const { data, ready } = this.#open(address);
    this.#connections.add(data);
    await ready?.catch(() => undefined);
    return data;
  }
}
