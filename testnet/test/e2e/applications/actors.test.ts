import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { Etcd3 } from "etcd3";
import fc from "fast-check";
import { after, afterEach, before, beforeEach, describe, it } from "mocha";
import { Layout, ops, runBucket, Store, writtenAt } from "@pyralog/sdk/actors";
import { connectActors } from "../../../../sdk/src/library/actors.ts";
import { aDataPort } from "../a-data-port.ts";

async function until(isReached) {
  while ((await isReached()) !== true) await sleep(10);
}

const list = {
  initial: [],
  on: {
    add: (actor, item) => actor.state.push(item),
    read: (actor) => actor.state,
    pass(actor, { to, items }) {
      for (const payload of items) actor.send({ type: "list", id: to, method: "add", payload });
    },
    later: (actor, { name, afterMs }) =>
      actor.setTimer(name, { afterMs, method: "add", payload: name }),
    cancel: (actor, name) => actor.cancelTimer(name),
    erase(actor) {
      actor.state = undefined;
    },
  },
};

const release = (method) => ({ list: { ...list, on: { ...list.on, [method]: list.on.add } } });

describe("actors", () => {
  let port;
  let etcd;
  let actors;
  let prefix = "";
  let count = 0;

  before(async () => {
    port = await aDataPort();
    etcd = new Etcd3({ hosts: `http://127.0.0.1:${port.port}` });
  });
  after(async () => {
    etcd.close();
    await port.stop();
  });
  beforeEach(async () => {
    prefix = `/actors${++count}/`;
    actors = await connectActors({ endpoints: [`127.0.0.1:${port.port}`], prefix });
  });
  afterEach(() => actors.close());

  it("take each id once and in order, under any names, and repeat the reply", async () => {
    await actors.run({ list });
    const name = fc.string({ unit: "grapheme", minLength: 1, maxLength: 5 });
    const ids = fc.array(fc.oneof(name, fc.constantFrom("a/b", "..", "%")), { maxLength: 8 });
    const property = fc.asyncProperty(name, ids, async (id, sent) => {
      const actor = actors.get("list", `${id}/${++count}`);
      for (const one of sent) await actor.send("add", { id: one, payload: one });
      const distinct = [...new Set(sent)];
      assert.deepEqual(await actor.call("read"), distinct);
      for (const [at, one] of distinct.entries())
        assert.equal(await actor.call("add", { id: one }), at + 1);
    });
    await fc.assert(property, { numRuns: 10 });
  });

  it("keep mail and timers for the next worker, with the messages of a turn in order", async () => {
    const [one, other] = [actors.get("list", "one"), actors.get("absent", "other")];
    const items = Array.from({ length: 20 }, (_, at) => at);
    const pass = (actor) =>
      items.map((payload) => actor.send({ type: "absent", id: "other", method: "add", payload }));
    const first = await actors.run({ list: { ...list, on: { ...list.on, pass } } });
    await one.call("pass");
    await one.call("later", { payload: { name: "far", afterMs: 2 ** 40 } });
    await one.call("later", { payload: { name: "cancelled", afterMs: 2 ** 40 } });
    await one.call("cancel", { payload: "cancelled" });
    await first.stop();
    await one.send("later", { payload: { name: "near", afterMs: 20 } });
    await actors.run({ list, absent: list });
    assert.deepEqual(await other.call("read"), items);
    await until(async () => (await one.state()).length > 0);
    assert.deepEqual(await one.state(), ["near"]);
    const left = await etcd.getAll().prefix(`${prefix}mail/`).keys();
    assert.deepEqual(
      left.map((key) => key.split("/").at(-1)),
      ["far"],
    );
    await one.call("erase");
    assert.equal(await one.state(), undefined);
  });

  it("work off a backlog side by side", async () => {
    const ids = Array.from({ length: 40 }, (_, at) => `m${at}`);
    await Promise.all(ids.map((id) => actors.get("list", id).send("add")));
    const [all, entered] = [Promise.withResolvers(), new Set()];
    async function add(actor) {
      if (entered.add(actor.id).size === ids.length) all.resolve();
      await all.promise;
    }
    await actors.run({ list: { on: { add } } }, { timeoutMs: 600_000 });
    await all.promise;
  });

  it("pass messages in order between two releases, each of which lacks a method", async () => {
    const log = [];
    await actors.run(release("old"), { attempts: 1, log: (line) => log.push(line) });
    const methods = ["add", "new", "add", "old", "add"];
    const all = Array.from({ length: 8 }, (_, at) => actors.get("list", `a${at}`));
    for (const [payload, method] of methods.entries()) {
      await Promise.all(all.map((actor) => actor.send(method, { payload })));
    }
    await until(() => log.filter((line) => /no method new/.test(line)).length === all.length);
    for (const actor of all) assert.deepEqual(await actor.state(), [0]);
    await actors.run(release("new"));
    for (const actor of all) assert.deepEqual(await actor.call("read"), [0, 1, 2, 3, 4]);
    assert.deepEqual(await Array.fromAsync(actors.deadLetters()), []);
  });

  it("go on when a message that waits for its method is deleted as the log says", async () => {
    const logged = Promise.withResolvers();
    await actors.run({ list }, { log: logged.resolve });
    const actor = actors.get("list", "one");
    await actor.send("misspelt");
    await etcd.delete().key((await logged.promise).split("delete ").at(-1));
    assert.equal(await actor.call("add"), 1);
  });

  it("write nothing for a worker that has lost its bucket during the handler", async () => {
    const [entered, gate] = [Promise.withResolvers(), Promise.withResolvers()];
    let runs = 0;
    async function add(actor) {
      actor.state.push(++runs);
      entered.resolve();
      await gate.promise;
    }
    await actors.run({ list: { initial: [], on: { add } } });
    const reply = actors.get("list", "one").call("add");
    await entered.promise;
    await etcd.delete().prefix(`${prefix}owners/`);
    gate.resolve();
    await reply;
    assert.deepEqual(await actors.get("list", "one").state(), [2]);
  });

  it("dead-letter a message that keeps failing, without its effects, and retry it on request", async () => {
    let isBroken = true;
    const failing = {
      throws() {
        if (isBroken) throw new Error("broken");
      },
      hangs: () => new Promise(() => {}),
      large: (actor) => void actor.state.push("x".repeat(300_000)),
      notJson: (actor) => void actor.state.push(Number.NaN),
      floods: (actor) => list.on.pass(actor, { to: "other", items: Array.from({ length: 49 }) }),
    };
    const reasons = [
      /broken/,
      /more than 50 ms/,
      /limit is 262144/,
      /not JSON/,
      /at most 48/,
      /no method/,
    ];
    const on = Object.fromEntries(
      Object.entries(failing).map(([name, handler]) => [
        name,
        (actor) => {
          actor.state.push(name);
          actor.send({ type: "list", id: "other", method: "add" });
          return handler(actor);
        },
      ]),
    );
    await actors.run(
      { list: { ...list, on: { ...list.on, ...on } } },
      { attempts: 2, timeoutMs: 50, methodWaitSeconds: 1 },
    );
    const methods = [...Object.keys(failing), "toString"];
    await Promise.all(
      methods.map(async (method, at) => {
        const actor = actors.get("list", method);
        await assert.rejects(actor.call(method, { id: "x" }), {
          code: "ACTOR_FAILED",
          message: reasons[at],
        });
        assert.deepEqual(await actor.call("read"), []);
      }),
    );
    assert.deepEqual(await actors.get("list", "other").call("read"), []);
    const letters = await Array.fromAsync(actors.deadLetters());
    assert.deepEqual(
      letters.map(({ method }) => method),
      methods.toSorted(),
    );
    isBroken = false;
    assert.equal(await actors.retry(letters.find(({ method }) => method === "throws")), true);
    assert.deepEqual(await actors.get("list", "throws").call("read"), ["throws"]);
  });

  it("refuse a full mailbox, and hold back a turn that sends there", async () => {
    const full = actors.get("slow", "full");
    await Promise.all(Array.from({ length: 999 }, () => full.send("add")));
    const message = { type: "slow", id: "full", method: "add" };
    await actors.run({ list: { on: { pass: (actor) => actor.send(message) } } });
    const sender = actors.get("list", "sender");
    await sender.call("pass");
    await assert.rejects(full.send("add"), { code: "MAILBOX_FULL" });
    await assert.rejects(sender.call("pass", { id: "held", timeoutMs: 100 }), {
      code: "REPLY_TIMEOUT",
    });
    assert.equal(await etcd.getAll().prefix(`${prefix}mail/slow/`).count(), 1000);
    await etcd.delete().prefix(`${prefix}mail/slow/`);
    await sender.call("pass", { id: "held" });
    assert.equal(await etcd.getAll().prefix(`${prefix}mail/slow/`).count(), 1);
  });

  it("never handle a message that a full mailbox has refused", async () => {
    const [entered, gate] = [Promise.withResolvers(), Promise.withResolvers()];
    const seen = new Set();
    async function add(_, item) {
      seen.add(item);
      entered.resolve();
      await gate.promise;
    }
    const log = [];
    await actors.run({ list: { on: { add } } }, { log: (line) => log.push(line) });
    const actor = actors.get("list", "one");
    await actor.send("add");
    await entered.promise;
    await Promise.all(Array.from({ length: 999 }, () => actor.send("add")));
    await assert.rejects(actor.send("add", { payload: "refused" }), { code: "MAILBOX_FULL" });
    gate.resolve();
    await until(async () => (await etcd.getAll().prefix(`${prefix}mail/`).count()) === 0);
    await actor.call("add", { payload: "last" });
    assert.deepEqual([[...seen], log], [[undefined, "last"], []]);
  });

  it("keep the order of messages that share a revision, and take a repeated id once", async () => {
    const actor = actors.get("list", "one");
    const ids = ["z", "y", "x", "z", "w", "v"];
    const sent = await Promise.all(ids.map((id) => actor.send("add", { id, payload: id })));
    assert.deepEqual(
      sent.map(({ isNew }) => isNew),
      [true, true, true, false, true, true],
    );
    const { kvs } = await etcd.getAll().prefix(`${prefix}mail/`).exec();
    assert.equal(new Set(kvs.map((kv) => kv.create_revision)).size, 2);
    await actors.run({ list });
    assert.deepEqual(await actor.call("read"), [...new Set(ids)]);
  });

  it("give each call its own reply, at a bounded number of keys", async () => {
    await actors.run({ echo: { on: { echo: (_, payload) => payload } } });
    const texts = Array.from({ length: 300 }, (_, at) => `call ${at}`);
    const replies = texts.map((payload, at) =>
      actors.get("echo", String(at % 30)).call("echo", { payload }),
    );
    assert.deepEqual(await Promise.all(replies), texts);
    assert.equal(await etcd.getAll().prefix(`${prefix}replies/`).count(), 256);
  });

  it("let each transaction of one request succeed, fail or be refused alone", async () => {
    const store = new Store({ endpoints: [`127.0.0.1:${port.port}`] });
    const put = (name, { at = 0n, lease = 0n, compared = name } = {}) =>
      store
        .batched({
          compare: [writtenAt(prefix + compared, at)],
          success: [ops.put(prefix + name, { value: "x", lease })],
        })
        .then(({ succeeded }) => succeeded, String);
    const first = await Promise.all([put("a"), put("b", { at: 1n }), put("c", { compared: "a" })]);
    const second = await Promise.all([put("d", { lease: 1n }), put("e")]);
    store.close();
    assert.deepEqual(first, [true, false, false]);
    assert.match(second[0], /lease not found/);
    assert.deepEqual(await etcd.getAll().prefix(prefix).keys(), [`${prefix}a`, `${prefix}e`]);
  });

  it("go on when the lease of their replies is gone, as after a restore", async () => {
    await actors.run({ list });
    const actor = actors.get("list", "one");
    await actor.call("add");
    const { kvs } = await etcd.getAll().prefix(`${prefix}done/`).exec();
    await etcd.leaseClient.leaseRevoke({ ID: kvs[0].lease });
    assert.equal(await actor.call("add"), 2);
  });

  it("hand idle buckets over while a stopping worker finishes a turn", async () => {
    const [entered, gate] = [Promise.withResolvers(), Promise.withResolvers()];
    async function add(actor) {
      entered.resolve();
      await gate.promise;
      actor.state.push("once");
    }
    const worker = await actors.run({ list: { initial: [], on: { add } } }, { leaseSeconds: 600 });
    await actors.get("list", "one").send("add");
    await entered.promise;
    void worker.stop();
    await until(async () => (await etcd.getAll().prefix(`${prefix}owners/`).count()) === 1);
    assert.equal(await etcd.getAll().prefix(`${prefix}workers/`).count(), 0);
    gate.resolve();
    await worker.ended;
    assert.deepEqual(await actors.get("list", "one").state(), ["once"]);
  });

  it("leave nothing running when they are closed while a worker starts", async () => {
    const starting = actors.run({ list });
    await actors.close();
    await starting;
    assert.equal(await etcd.getAll().prefix(prefix).count(), 0);
  });

  it("pause longer each time that the store refuses a turn", async () => {
    const starts = [];
    const ended = new AbortController();
    const store = {
      txn() {
        if (starts.push(performance.now()) === 3) ended.abort();
        return Promise.reject(new Error("database space exceeded"));
      },
    };
    const host = { store, layout: new Layout(), failed() {}, log() {} };
    await runBucket(host, { name: "list/0", signal: ended.signal });
    // A lower bound, which load cannot break.
    assert.ok(starts[2] - starts[1] > 300);
  });

  it("refuse bad names, values and options", async () => {
    const actor = actors.get("list", "one");
    const refused = [
      () => actors.get("", "one"),
      () => actors.get("list", "\uD800"),
      () => actor.send("x".repeat(201)),
      () => actor.send("add", { payload: 1n }),
      () => actor.send("add", { payload: new Map() }),
      () => actor.send("add", { payload: "x".repeat(70_000) }),
      () => actor.call("add", { timeoutMs: Number.NaN }),
      () => actors.run({}),
      () => actors.run({ list: { on: { add: 1 } } }),
      () => actors.run({ list }, { leaseSeconds: 0 }),
      () => connectActors({ endpoints: ["127.0.0.1:1"], prefix: "actors" }),
    ];
    for (const work of refused) await assert.rejects(async () => work(), { code: "USAGE" });
    assert.equal(await etcd.getAll().prefix(prefix).count(), 0);
  });
});
