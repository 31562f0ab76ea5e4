import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { dataMethods, DataNode, shardMethods } from "@pyralog/sdk/data";
import { RegisterHistory } from "#checkers";
import { controlPath, sendOrder, Session } from "#processes";
import { isLong } from "../../../../chain/test/sized.ts";
import { connectData } from "../../../../sdk/src/library/data.ts";
import { portOf } from "../../e2e/port-of.ts";

const prefix = bytesFromText("/p/");
const keys = ["/p/a", "/p/b", "/p/c"];
/** The leader of each shard is killed as a move's target and as its source. */
const rounds = [
  { to: "s1", killed: "s1", isRestarted: true },
  { to: "c0", killed: "s1", isRestarted: false },
  { to: "s1", killed: "c0", isRestarted: isLong },
  ...(isLong ? [{ to: "c0", killed: "c0", isRestarted: false }] : []),
];

/** Undefined if the call fails. A connection of its own, since nodes come and go. */
async function ask({ etcd: address }, [method, request]) {
  const node = new DataNode(address);
  const answer = await node
    .call(method, { ...method.request.empty(), ...request })
    .catch(() => undefined);
  node.close();
  return answer;
}

async function until(attempt) {
  for (;;) {
    const value = await attempt();
    if (value !== undefined && value !== false) return value;
    await sleep(20);
  }
}

function use(history, { node, key, value }) {
  return history.record({ key, value }, async () => {
    if (value !== undefined) {
      const request = { key: bytesFromText(key), value: bytesFromText(value) };
      return (await ask(node, [dataMethods.put, request])) === undefined ? undefined : "";
    }
    const read = await ask(node, [dataMethods.range, { key: bytesFromText(key) }]);
    return read === undefined
      ? undefined
      : textFromBytes((read.kvs[0] ?? etcd.keyValueWire.empty()).value);
  });
}

async function leaderOf(nodes) {
  const statuses = await Promise.all(nodes.map((node) => ask(node, [dataMethods.status, {}])));
  return nodes[
    statuses.findIndex((status) => status !== undefined && status.leader === status.header.memberId)
  ];
}

describe("two shards of three nodes", () => {
  /** `entry` is a node of the root that runs. */
  let home, session, entry;

  after(async () => {
    await session?.stop();
    rmSync(home, { recursive: true, force: true });
  });

  it("move a prefix under writes and kill -9 of either leader, and lose nothing", async () => {
    home = mkdtempSync(join(tmpdir(), "pyralog-shards-"));
    const shape = { mode: "federated", clusters: 1, nodes: 3, shards: 2 };
    session = await Session.start({
      ...shape,
      home,
      basePort: portOf(0),
      exited: () => undefined,
    });
    await session.ready();
    const {
      clusters: [root],
      shards: [other],
    } = session.network();
    const nodes = [...root.nodes, ...other.nodes];
    const history = new RegisterHistory();
    const run = { count: 0, isOver: false };
    const clients = keys.map(async (key) => {
      for (let turn = 0; !run.isOver; turn++) {
        const value = turn % 2 === 0 ? `v${++run.count}` : undefined;
        await use(history, { node: nodes[(turn + run.count) % nodes.length], key, value });
        await sleep(50);
      }
    });
    try {
      for (const { to: shard, killed, isRestarted } of rounds) {
        const before = history.acknowledged;
        await until(() => history.acknowledged > before + 20);
        const leader = await until(() => leaderOf(killed === "s1" ? other.nodes : root.nodes));
        const asked = root.nodes.find((node) => node !== leader);
        const moving = { isDone: false };
        const moved = until(() => ask(asked, [shardMethods.move, { prefix, shard }]));
        void moved.then(() => (moving.isDone = true));
        await until(
          async () => (await ask(leader, [shardMethods.map, {}]))?.map.move ?? moving.isDone,
        );
        await sendOrder(controlPath(home), { order: "kill", node: leader.name });
        await moved;
        if (isRestarted)
          await sendOrder(controlPath(home), { order: "restart", node: leader.name });
        entry = asked;
      }
    } finally {
      run.isOver = true;
      await Promise.all(clients);
    }
    for (const key of keys) await until(() => use(history, { node: entry, key }));
    history.check();
  });

  it("are followed by a client that routes directly", async () => {
    const [other] = session.network().shards;
    const data = await connectData({ endpoints: [entry.etcd] });
    try {
      await data.put("/q/a", "1");
      assert.equal(data.endpointOf("/q/a"), entry.etcd);
      await until(() =>
        ask(entry, [shardMethods.move, { prefix: bytesFromText("/q/"), shard: "s1" }]),
      );
      await until(() =>
        other.nodes.some((node) => data.endpointOf("/q/a") === `http://${node.etcd}`),
      );
      assert.equal(await data.get("/q/a"), "1");
    } finally {
      data.close();
    }
  });

  it("are joined by SQL, at one revision or at one for each", async () => {
    const data = await connectData({ endpoints: [entry.etcd] });
    try {
      await data.put("/q/order", JSON.stringify({ customer: "ann", total: 3 }));
      await data.put("/c/ann", JSON.stringify({ id: "ann", city: "Oslo" }));
      const query =
        "select city, total from records('/q/') o join records('/c/') c on o.customer = c.id";
      const { rows, revisions } = await data.sql(query);
      assert.deepEqual([rows, Object.keys(revisions).toSorted()], [[["Oslo", 3n]], ["root", "s1"]]);
      await data.put("/q/order", JSON.stringify({ customer: "ann", total: 4 }));
      assert.deepEqual((await data.sql(query, { revision: revisions })).rows, rows);
      assert.equal(revisions.root, revisions.s1);
      assert.deepEqual((await data.sql(query, { revision: revisions.root })).rows, rows);
      const later = { root: revisions.root };
      assert.deepEqual((await data.sql(query, { revision: later })).rows, [["Oslo", 4n]]);
    } finally {
      data.close();
    }
  });
});
