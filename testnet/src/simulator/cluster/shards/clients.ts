/** Clients that move money between accounts, and that read one account or all. */
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { violation } from "#checkers";
import { drawFrom } from "../draw-from.ts";
import { everything, type Bank, type Snapshot } from "./bank.ts";
import { accounts, balanceOf, valueOf, type View } from "./observations.ts";

/** Refusals that promise that nothing was written. */
const effectless = new Set([
  "KEY_LOCKED",
  "SHARD_TXN_ABORTED",
  "REPLICA_MOVING",
  "REPLICA_UNREACHABLE",
]);

export class Client {
  readonly #bank: Bank;
  readonly #name: string;
  #transfers = 0;

  constructor(bank: Bank, name: string) {
    this.#bank = bank;
    this.#name = name;
  }

  async work(): Promise<void> {
    const bank = this.#bank;
    while (!bank.isOver) {
      const kind = bank.prng.below(8);
      if (kind === 0) await this.#readPast();
      else if (kind === 1) await this.#read(this.#draw(1));
      else await this.transfer();
      await bank.sleep(1 + bank.prng.below(40));
    }
  }

  /** Moves money from one account to one or two others. Returns whether it is acknowledged. */
  async transfer(): Promise<boolean> {
    const { prng } = this.#bank;
    const keys = this.#draw(2 + prng.below(2));
    const found = prng.chance(1, 2)
      ? [await this.audit()]
      : await Promise.all(keys.map((key) => this.#read([key])));
    const view = new Map(found.flatMap((one) => [...(one?.view ?? [])]));
    if (!keys.every((key) => view.has(key))) return false;
    const [name, amount] = [`${this.#name}.${++this.#transfers}`, 1 + prng.below(10)];
    const values = keys.map((key, index) => {
      const change = index === 0 ? -amount * (keys.length - 1) : amount;
      return { key, value: `${balanceOf(view.get(key)) + change} ${name}` };
    });
    const isWritten = await this.write({ name, values, view });
    // The other participants may not have applied the commit yet.
    if (isWritten && prng.chance(1, 2)) await this.#read(keys.slice(-1));
    return isWritten;
  }

  /** Writes the values if their keys are as in the view. */
  async write(transfer: {
    readonly name: string;
    readonly values: readonly { readonly key: string; readonly value: string }[];
    readonly view: View;
  }): Promise<boolean> {
    const { name, values, view } = transfer;
    const { seen, prng } = this.#bank;
    const compare = values.map(({ key }) => ({
      ...etcd.compareWire.empty(),
      key: bytesFromText(key),
      target: etcd.compareTarget.mod,
      modRevision: view.get(key)?.modRevision ?? 0n,
    }));
    const success = values.map(({ key, value }) => {
      const record = { key: bytesFromText(key), value: bytesFromText(value) };
      const requestPut = { ...etcd.putRequestWire.empty(), ...record, prevKv: prng.chance(1, 8) };
      return { ...etcd.requestOpWire.empty(), requestPut };
    });
    const sent = this.#send({ name, view }, { compare, success, failure: [] });
    const answer = async (): Promise<string | undefined> => ((await sent) ? "" : undefined);
    await Promise.all(values.map((operation) => seen.history.record(operation, answer)));
    return await sent;
  }

  async audit(): Promise<Snapshot | undefined> {
    const snapshot = await this.#read(accounts);
    if (snapshot === undefined) return undefined;
    this.#bank.seen.saw(snapshot.view, { revision: snapshot.revision, by: "a snapshot" });
    this.#bank.seen.count("snapshots");
    return snapshot;
  }

  async #send(
    { name, view }: { readonly name: string; readonly view: View },
    txn: etcd.TxnRequest,
  ): Promise<boolean> {
    const { seen } = this.#bank;
    const answer = await this.#bank.at(async ({ replicator }) => {
      const result = await replicator.propose({ txn });
      if (result.kind === "refused") return result.error.code;
      const { value } = result;
      return value.kind === "txn" ? { ...value.response, revision: value.revision } : undefined;
    });
    if (typeof answer !== "object") {
      if (effectless.has(answer ?? "")) seen.wrote(name, 0);
      seen.count(answer ?? "unanswered");
      return false;
    }
    seen.wrote(name, answer.succeeded ? answer.revision : 0);
    seen.count(answer.succeeded ? "transfers" : "overtaken");
    if (!hasPreviousValues(answer, { txn, view })) {
      seen.failure ??= violation("LINEARIZABILITY", { name, what: "a previous value is wrong" });
    }
    return answer.succeeded;
  }

  /** One account, or all. */
  async #read(keys: readonly string[]): Promise<Snapshot | undefined> {
    const one = { ...etcd.rangeRequestWire.empty(), key: bytesFromText(keys[0] ?? "") };
    const reading = this.#bank.read(keys.length > 1 ? everything : one);
    const record = (key: string): Promise<boolean> =>
      this.#bank.seen.history.record({ key }, async () => {
        const snapshot = await reading;
        return snapshot && valueOf(snapshot.view.get(key));
      });
    await Promise.all(keys.map(record));
    return await reading;
  }

  /** Also at revisions that nothing has been written at. */
  async #readPast(): Promise<void> {
    const { seen, prng } = this.#bank;
    const revisions = seen.recent(20);
    const revision = (drawFrom(prng, revisions) ?? 0) - prng.below(2);
    if (revision <= (revisions[0] ?? revision)) return;
    const snapshot = await this.#bank.read({ ...everything, revision: BigInt(revision) });
    if (snapshot === undefined || snapshot.view.size === 0) return;
    seen.saw(snapshot.view, { revision, by: "a past read" });
    seen.count("past reads");
  }

  #draw(count: number): readonly string[] {
    const left = [...accounts];
    return Array.from({ length: count }, () =>
      left.splice(this.#bank.prng.below(left.length), 1),
    ).flat();
  }
}

function hasPreviousValues(
  { responses }: etcd.TxnResponse,
  { txn, view }: { readonly txn: etcd.TxnRequest; readonly view: View },
): boolean {
  return responses.every(({ responsePut }, index) => {
    const put = txn.success[index]?.requestPut;
    const expected = put?.prevKv === true ? view.get(textFromBytes(put.key)) : undefined;
    return valueOf(responsePut?.prevKv) === valueOf(expected);
  });
}
