/** Clients that move money between accounts, and the readers and watchers that check them. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClientError } from "@pyralog/sdk/client";
import { dataMethods, DataNode } from "@pyralog/sdk/data";
import { RegisterHistory } from "#checkers";

export const branches = ["/bank/0/", "/bank/1/", "/bank/2/"];
const accounts = branches.flatMap((branch) => [`${branch}a`, `${branch}b`]);
const opening = 100;
const all = { key: bytesFromText("/bank/"), rangeEnd: bytesFromText("/bank0") };

/** Undefined if the call fails. A connection of its own, since nodes come and go. */
export async function ask(address, [method, request]) {
  const node = new DataNode(address);
  try {
    return await node.call(method, { ...method.request.empty(), ...request });
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    return undefined;
  } finally {
    node.close();
  }
}

/** A value is the balance and the number of the transfer that wrote it. */
const balanceOf = (value) => Number.parseInt(value, 10);
const viewOf = (kvs) => new Map(kvs.map((kv) => [textFromBytes(kv.key), textFromBytes(kv.value)]));

function putOf(key, value) {
  const requestPut = { ...etcd.putRequestWire.empty(), key: bytesFromText(key) };
  return {
    ...etcd.requestOpWire.empty(),
    requestPut: { ...requestPut, value: bytesFromText(value) },
  };
}

function assertConserved(view, seenBy) {
  const total = [...view.values()].reduce((sum, value) => sum + balanceOf(value), 0);
  assert.equal(total, opening * accounts.length, `${seenBy}: ${JSON.stringify([...view])}`);
}

function follow(watcher, events) {
  const kvs = events.map(({ kv }) => kv);
  for (const [at, written] of Map.groupBy(kvs, ({ modRevision }) => modRevision)) {
    assert.ok(at > watcher.revision, `${String(at)} came after ${watcher.revision}`);
    for (const [key, value] of viewOf(written)) watcher.view.set(key, value);
    assertConserved(watcher.view, `watched up to ${String(at)}`);
    watcher.revision = at;
    watcher.seen.set(Number(textFromBytes(written[0].value).split(" ")[1]), at);
  }
}

export class Bank {
  readonly history = new RegisterHistory();
  /** The revision of each acknowledged transfer, by its number. */
  readonly committed = new Map();
  /** The transfers whose compares failed. */
  readonly refused = new Set();
  /** Each watcher's revision, and the transfers that it saw, with their revisions. */
  readonly watchers = [];
  readonly #addresses;
  readonly #prng;
  #count = 0;

  constructor(addresses, prng) {
    this.#addresses = addresses;
    this.#prng = prng;
  }

  #any(list) {
    return list[this.#prng.below(list.length)];
  }

  #write(values, compare = []) {
    const success = values.map(([key, value]) => putOf(key, value));
    const answer = ask(this.#any(this.#addresses), [dataMethods.txn, { compare, success }]);
    const outcome = async () => ((await answer)?.succeeded === true ? "" : undefined);
    const recorded = values.map(([key, value]) => this.history.record({ key, value }, outcome));
    return Promise.all(recorded).then(() => answer);
  }

  /** Resolves with the revision, if the node answers. */
  async open() {
    const answer = await this.#write(accounts.map((key) => [key, `${opening} 0`]));
    return answer?.header.revision;
  }

  /** Reads all accounts, now or at a past revision. Undefined if the node does not answer. */
  async snapshot(revision = 0n) {
    const asked = ask(this.#any(this.#addresses), [dataMethods.range, { ...all, revision }]);
    const read = (key) => async () => viewOf((await asked)?.kvs ?? []).get(key);
    if (revision === 0n)
      await Promise.all(accounts.map((key) => this.history.record({ key }, read(key))));
    const answer = await asked;
    if (answer !== undefined) assertConserved(viewOf(answer.kvs), `at ${answer.header.revision}`);
    return answer;
  }

  async #account(key) {
    const request = { key: bytesFromText(key) };
    const asked = ask(this.#any(this.#addresses), [dataMethods.range, request]);
    await this.history.record({ key }, async () => {
      const answer = await asked;
      return answer === undefined ? undefined : (viewOf(answer.kvs).get(key) ?? "");
    });
    return (await asked)?.kvs[0];
  }

  async transfer() {
    const from = this.#any(accounts);
    const keys = [from, this.#any(accounts.filter((key) => key !== from))];
    const kvs = await Promise.all(keys.map((key) => this.#account(key)));
    if (kvs[0] === undefined || kvs[1] === undefined) return;
    const [number, amount] = [++this.#count, 1 + this.#prng.below(9)];
    const values = kvs.map(({ value }, at) => [
      keys[at],
      `${balanceOf(textFromBytes(value)) + (at === 0 ? -amount : amount)} ${number}`,
    ]);
    const unchanged = { ...etcd.compareWire.empty(), target: etcd.compareTarget.mod };
    const compare = kvs.map(({ key, modRevision }) => ({ ...unchanged, key, modRevision }));
    const answer = await this.#write(values, compare);
    if (answer?.succeeded === true) this.committed.set(number, answer.header.revision);
    if (answer?.succeeded === false) this.refused.add(number);
  }

  /** Follows the accounts from their opening, and resumes at its node after every failure. */
  async watch(address, { revision, signal }) {
    const view = new Map(accounts.map((key) => [key, `${opening} 0`]));
    const watcher = { revision, view, seen: new Map() };
    this.watchers.push(watcher);
    while (signal.aborted === false) {
      const from = { ...all, startRevision: watcher.revision + 1n };
      const createRequest = { ...etcd.watchCreateRequestWire.empty(), ...from };
      const requests = [{ ...etcd.watchRequestWire.empty(), createRequest }];
      const node = new DataNode(address);
      try {
        for await (const answer of node.stream(dataMethods.watch, { requests, signal })) {
          assert.ok(!answer.canceled, `a watch was cancelled: ${answer.cancelReason}`);
          follow(watcher, answer.events);
        }
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
      } finally {
        node.close();
      }
      await sleep(50);
    }
  }

  /** Call once the watchers have caught up. */
  check() {
    this.history.check();
    const [{ seen }] = this.watchers;
    for (const watcher of this.watchers) assert.deepEqual([...watcher.seen], [...seen]);
    for (const [number, revision] of this.committed) assert.equal(seen.get(number), revision);
    for (const number of this.refused) assert.equal(seen.get(number), undefined);
  }
}
