import assert from "node:assert/strict";
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { threeShards } from "../commit/three-shards.ts";
import { clientOf, move } from "./a-client.ts";

/** The waiters' keys under /p/ end with these ids, so each is on another shard. */
const [name, leases] = [bytesFromText("/p"), [0xd1n, 0xa1n, 0xb1n]];

async function clientsOf({ sites }) {
  const clients = sites.map((site) => clientOf(site));
  for (const id of leases) await clients[1].grant(id);
  return clients;
}

describe("a name that shard boundaries cut", () => {
  it(
    "gives its lock to one waiter at a time, in order, while their keys move",
    threeShards(async (federation) => {
      const { c0, sleep, until } = federation;
      const clients = await clientsOf(federation);
      const holders = [];
      for (const [at, lease] of leases.entries()) {
        void clients[at].call("/Lock", { name, lease }).then(({ key }) => holders.push(key));
        await sleep(500);
      }
      await move(c0, ["d", "c1"]);
      await move(c0, ["a", "c2"]);
      assert.equal(holders.length, 1);
      await clients[2].call("/Unlock", { key: holders[0] });
      await until(() => holders.length > 1);
      await sleep(500);
      assert.equal(holders.length, 2);
      await clients[0].revoke(leases[1]);
      await until(() => holders.length > 2);
      assert.deepEqual(
        holders.map((key) => textFromBytes(key)),
        ["/p/d1", "/p/a1", "/p/b1"],
      );
    }),
  );

  it(
    "has one holder when waiters at all nodes come at once",
    threeShards(async (federation) => {
      let holders = 0;
      const work = async (client, at) => {
        for (let round = 0; round < 5; round++) {
          const { key } = await client.call("/Lock", { name, lease: leases[at] });
          assert.equal(++holders, 1);
          await federation.sleep(100);
          holders--;
          await client.call("/Unlock", { key });
        }
      };
      await Promise.all((await clientsOf(federation)).map((client, at) => work(client, at)));
    }),
  );

  it(
    "elects one leader, whom every node shows and observes",
    threeShards(async (federation) => {
      const clients = await clientsOf(federation);
      const stopped = new AbortController();
      const observer = clientOf(federation.c1, { signal: stopped.signal });
      const observing = assert.rejects(observer.stream("/Observe", [{ name }]));
      const observed = (count) => federation.until(() => observer.answers.length === count);
      const campaign = (at) =>
        clients[at].call("/Campaign", { name, lease: leases[at], value: bytesFromText(`v${at}`) });
      const { leader } = await campaign(0);
      const second = campaign(2);
      await observed(1);
      await clients[1].call("/Proclaim", { leader, value: bytesFromText("new") });
      for (const client of clients) {
        assert.equal(textFromBytes((await client.call("/Leader", { name })).kv.value), "new");
      }
      await observed(2);
      await clients[2].call("/Resign", { leader });
      await second;
      await observed(3);
      stopped.abort();
      await observing;
      assert.deepEqual(
        observer.answers.map(({ kv }) => textFromBytes(kv.value)),
        ["v0", "new", "v2"],
      );
    }),
  );
});
