/** The agent, the chain's application and the SDK together, on logs that an operator tampers with. */
import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import {
  base64FromBytes,
  bytesFromHex,
  bytesFromText,
  hexFromBytes,
  ok,
} from "@pyralog/chain/base";
import { historyProofToJson } from "@pyralog/chain/history";
import {
  auditAnchored,
  openAnchors,
  planBreak,
  planLoss,
  proveAnchored,
} from "@pyralog/sdk/anchors";
import { historyMethods } from "@pyralog/sdk/history-log";
import { alice, aPerson, chainId, coins, crypto, sendMessage } from "@pyralog/testnet/kit";
import { Anchorer, anchorMetrics, AnchorSender } from "#federation/anchors";
import { createAsking } from "#federation/cross-cluster";
import { AcrossChain, agentOf } from "../../../chain/test/modules/cross-cluster/an-across-chain.ts";
import { operatorOf } from "../../../governance/test/a-staked-chain.ts";
import { enabling, Logged, prefix } from "../cluster/history/a-log.ts";
import { aPut } from "../cluster/mvcc/a-cluster.ts";

const [cluster, operator] = [operatorOf("op0"), aPerson("op0")];

function logOf(...puts) {
  const logged = new Logged();
  for (const request of [enabling(), ...puts.map((one) => aPut(one))]) logged.tell(request);
  return logged;
}

class World {
  logged = logOf();
  pooled = [];
  lines = [];

  constructor() {
    this.staked = new AcrossChain().staked;
    const { chain } = this.staked;
    this.pay(operator);
    const query = async ({ path, data }) => chain.query(path, { data });
    this.ask = createAsking({ application: { query } });
    this.rpc = {
      async call(_, { path, data }) {
        const { code, log, value } = await query({ path, data: bytesFromHex(data) });
        return { response: { code, log, value: base64FromBytes(value) } };
      },
    };
    this.leader = this.member("leader");
  }

  pay({ address }) {
    this.staked.does(alice, sendMessage(alice, { to: address, amount: coins(10n ** 18n) }));
  }

  get port() {
    return this.logged.port();
  }

  member(role, agent = agentOf("op0")) {
    const submit = async (tx) => {
      this.pooled.push(tx);
      return { hash: tx, outcome: ok(this.staked.chain.check(tx)) };
    };
    const engine = { mempool: { has: (tx) => this.pooled.includes(tx) }, pool: { submit } };
    const accountKeys = [{ ...agent, address: agent.bytes }];
    const gateway = { operator: cluster, isUnnamed: false, accountKeys };
    const parts = { ask: this.ask, engine, chainId, crypto, gateway, isSyncing: () => false };
    const history = {
      anchoring: [],
      call: ({ consistency }) =>
        this.port.call(
          historyMethods[consistency === undefined ? "list" : "consistency"],
          consistency,
        ),
    };
    const member = { role, history, ticks: [] };
    member.anchorer = new Anchorer({
      chain: new AnchorSender(parts),
      history,
      role: () => member.role,
      mayHaveLogs: () => true,
      intervalMs: 6000,
      timers: { after: (_, tick) => void member.ticks.push(tick) },
      log: {
        write: (...[level, , facts]) => this.lines.push(`${level} ${facts.problem ?? "over"}`),
      },
    });
    return member;
  }

  /** Returns how many transactions the round sent. */
  async round({ anchorer } = this.leader) {
    await anchorer.round();
    return this.block();
  }

  block() {
    const { txResults } = this.staked.block({ txs: this.pooled.splice(0) });
    for (const { code, log } of txResults) assert.equal(code, 0, log);
    return txResults.length;
  }

  async put(...puts) {
    for (const one of puts) this.logged.tell(aPut(one));
    assert.equal(await this.round(), 1);
  }

  audit = () => auditAnchored(this.port, { rpc: this.rpc, prefix });
  plan = (change = {}) =>
    planBreak(this.port, { rpc: this.rpc, cluster, prefix, reason: "a restore", ...change });
  verify = (json, options) => openAnchors(async () => this.rpc).verify(json, options);

  async prove(key) {
    const asked = { rpc: this.rpc, key: bytesFromText(key), waitMs: 0 };
    return historyProofToJson(await proveAnchored(this.port, asked));
  }
}

describe("anchoring", () => {
  for (const [what, puts, problem] of [
    ["alters a past value", ["/p/a=1", "/p/b=9", "/p/c=3"], "rewritten"],
    ["drops a change", ["/p/a=1", "/p/c=3", "/p/d=4", "/p/e=5"], "rewritten"],
    ["restores an old backup", ["/p/a=1"], "rolled-back"],
  ] as const) {
    it(`stops for an operator who ${what}, until a public break`, async () => {
      const world = new World();
      await world.put("/p/a=1");
      const kept = await world.prove("/p/a");
      await world.put("/p/b=2");
      const lost = await world.prove("/p/b");
      await world.put("/p/c=3");
      assert.deepEqual((await world.audit()).findings, []);
      await assert.rejects(world.plan(), /needs no break/);
      world.logged = logOf(...puts);
      assert.equal((await world.audit()).findings[0].kind, problem);
      assert.deepEqual([await world.round(), await world.round()], [0, 0]);
      assert.match(anchorMetrics(world.leader.history.anchoring), /unanchorable 1\n/);
      await assert.rejects(
        world.plan({ cluster: operatorOf("op1") }),
        /only the cluster's operator/,
      );
      world.staked.does(operator, (await world.plan()).message);
      await world.put("/p/f=6");
      assert.deepEqual(world.lines, [`error ${problem}`, "info over"]);
      const { findings, anchored } = await world.audit();
      const [{ sizeKept, sizeBefore }] = anchored.breaks;
      assert.deepEqual([findings, sizeKept, sizeBefore], [[], 2, 4]);
      const verified = await Promise.all(
        [kept, lost, await world.prove("/p/f")].map((one) => world.verify(one)),
      );
      assert.deepEqual(
        verified.map(
          ({ change, isAbandoned, breaks }) => `${change.value} ${isAbandoned} ${breaks.length}`,
        ),
        ["1 false 1", "2 true 1", "6 false 1"],
      );
    });
  }

  it("fails the audit of a log that replaces a lost one, until the loss is declared", async () => {
    const world = new World();
    await world.put("/p/a=1");
    const [proof, log] = [await world.prove("/p/a"), hexFromBytes(world.logged.head.id)];
    const plan = (change = {}) =>
      planLoss(world.port, { rpc: world.rpc, cluster, log, reason: "a lost disk", ...change });
    await assert.rejects(plan(), /has this log/);
    world.logged = new Logged();
    world.logged.tell(enabling("/p"));
    await world.put("/p/a=9");
    const kinds = async (change) => {
      const call = async (...asked) => ({ ...(await world.port.call(...asked)), ...change });
      const { findings, unlisted } = await auditAnchored({ call }, { rpc: world.rpc, prefix });
      return [...findings.map(({ kind }) => kind), ...unlisted];
    };
    assert.deepEqual(await kinds({}), ["log-lost"]);
    assert.deepEqual(await kinds({ hidden: [bytesFromHex(log)] }), [log]);
    assert.deepEqual(await kinds({ unreachable: ["c1"] }), [log]);
    await assert.rejects(plan({ log: "12" }), /64 hex digits/);
    await assert.rejects(plan({ cluster: operatorOf("op1") }), /only the cluster's operator/);
    world.staked.does(operator, (await plan()).message);
    await assert.rejects(plan(), /declared lost already/);
    const { findings, lost } = await world.audit();
    assert.deepEqual([findings, lost[0].breaks[0].reason], [[], "a lost disk"]);
    assert.equal((await world.verify(proof)).isAbandoned, true);
    await world.round();
    assert.match(anchorMetrics(world.leader.history.anchoring), /unanchorable 0\n/);
  });

  it("verifies no proof but one of an anchored head", async () => {
    const world = new World();
    await world.put("/p/a=1");
    const proof = await world.prove("/p/a");
    await world.put("/p/b=2");
    const changes = [{ number: 2 }, { number: 9 }, { height: 1 }, { chainId: "other" }];
    const anchors = [...changes, { cluster: operatorOf("op1") }].map((change) =>
      Object.assign({}, proof.anchor, change),
    );
    const { anchor: _, ...unanchored } = proof;
    const invalid = { code: "HISTORY_PROOF_INVALID" };
    for (const anchor of anchors) await assert.rejects(world.verify({ ...proof, anchor }), invalid);
    await assert.rejects(world.verify(unanchored), invalid);
    await assert.rejects(world.verify(proof, { cluster: operatorOf("op1") }), invalid);
    world.logged.tell(aPut("/p/a=3"));
    await assert.rejects(world.prove("/p/a"), { code: "HISTORY_NOT_ANCHORED" });
  });

  it("is the leader's, pays for each change once, and goes on after a failover", async () => {
    const world = new World();
    const follower = world.member("follower");
    assert.equal(await world.round(follower), 0);
    await world.leader.anchorer.round();
    assert.deepEqual([await world.round(), await world.round()], [1, 0]);
    world.logged.tell(aPut("/p/a=1"));
    assert.equal(await world.round(world.member("other-shard")), 0);
    follower.role = "leader";
    assert.equal(await world.round(follower), 1);
    assert.equal((await world.audit()).witnessedEntries, 2);
  });

  it("runs at its interval", async () => {
    const world = new World();
    const sent = [];
    world.leader.anchorer.start();
    for (let tick = 0; tick < 5; tick++) {
      world.logged.tell(aPut("/p/a=1"));
      world.leader.ticks.pop()();
      while (world.leader.ticks.length === 0) await setImmediate();
      sent.push(world.block());
    }
    assert.deepEqual(sent, [1, 0, 0, 1, 0]);
    assert.equal(world.leader.history.anchoring[0].size, 5);
  });

  it("says on every member that the agent is poor or unknown, or that a log is gone", async () => {
    const world = new World();
    const [agent, follower] = [agentOf("op0"), world.member("follower")];
    const { chain } = world.staked;
    const spent = {
      amount: coins(chain.balance(agent) - 10n ** 15n - 10n ** 12n),
      fee: coins(10n ** 15n),
    };
    const { txResults } = world.staked.block({ txs: [chain.send({ from: agent, ...spent })] });
    assert.equal(txResults[0].code, 0, txResults[0].log);
    for (const member of [world.leader, follower, follower]) await world.round(member);
    assert.equal(follower.history.anchoring[0].remedy, `send coins to ${agent.address}`);
    world.pay(agent);
    assert.equal(await world.round(), 1);
    world.logged.tell(aPut("/p/a=1"));
    await world.round(world.member("leader", agentOf("op1")));
    world.logged = new Logged();
    await world.round();
    assert.deepEqual(world.lines, [
      "error no-funds",
      "error no-funds",
      "info over",
      "error no-agent",
      "error missing",
    ]);
  });
});
