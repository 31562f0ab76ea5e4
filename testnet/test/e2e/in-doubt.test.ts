/** The wallet's commands for in-doubt transactions, against a data port in this process. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { createEtcdServer, type EtcdServer } from "@pyralog/node/api/etcd";
import { listInDoubt, resolveInDoubt } from "@pyralog/wallet-cli/commands";
import { putInside } from "../../../node/test/cluster/mvcc/a-cluster.ts";
import {
  aHeight,
  anOutcome,
  aPart,
} from "../../../node/test/cluster/machine/cross-cluster/a-height.ts";
import { aWallet, type Wallet } from "../../../wallet-cli/test/commands/a-wallet.ts";
import { LoneCluster } from "../kit/lone-cluster.ts";

describe("pyralog cluster in-doubt and resolve", () => {
  const backend = new LoneCluster();
  let wallet: Wallet;
  let server: EtcdServer;

  before(async () => {
    wallet = aWallet();
    const log = { write: () => undefined };
    server = createEtcdServer({ backend, host: "127.0.0.1", port: 0, log });
    await server.listen();
    const parts = [1, 2].map((id) => aPart(id, { success: [putInside(`a=${id}`)], bound: 1 }));
    await backend.propose(aHeight(1, { parts }));
    await backend.propose(aHeight(2, { forgotten: [{ id: 1n }], outcomes: [anOutcome(2, true)] }));
  });

  after(async () => {
    backend.stop();
    await server.close();
    wallet.remove();
  });

  const place = () => ({ endpoint: `127.0.0.1:${server.address.port}` });
  const listed = async (): Promise<string> =>
    (await wallet.run((context) => listInDoubt(context, place()))).out;
  const resolve = (words: string, answer = true): ReturnType<Wallet["run"]> => {
    const [outcome = "", ...ids] = words.split(" ");
    return wallet.run((context) => resolveInDoubt(context, { ...place(), outcome, ids }), {
      answers: [answer],
    });
  };

  it("changes nothing without a yes, or for words that it does not know", async () => {
    assert.equal((await resolve("commit 1", false)).exit, 4);
    assert.equal((await resolve("undo 1")).exit, 2);
    assert.equal((await resolve("abort 1 x")).exit, 2);
    assert.notEqual((await resolve("abort 7")).exit, 0);
    assert.match((await resolve("abort 1 7")).error, /not in doubt.*: 7; nothing was resolved/);
    assert.equal(backend.machine.across.inDoubt().length, 2);
  });

  it("lists the locked keys with what to do, and unlocks them", async () => {
    const text = await listed();
    assert.match(text, /1 +forgotten +unknown +a\n2 +deferred +committed +a\n/);
    assert.match(text, /pyralog cluster resolve/);
    assert.match((await resolve("commit 1")).out, /transaction 1: committed/);
    assert.match(await listed(), /^No cross-cluster transaction is in doubt/);
  });

  it("names the id at which it stopped, and those that it has resolved", async () => {
    const parts = [3, 4].map((id) => aPart(id, { success: [putInside(`b=${id}`)], bound: 1 }));
    await backend.propose(aHeight(3, { parts }));
    await backend.propose(aHeight(4, { forgotten: [{ id: 3n }], outcomes: [anOutcome(4, true)] }));
    // Resolving 3 applies the deferred 4.
    const { error } = await resolve("commit 3 4");
    assert.match(error, /at transaction 4; 3 is already committed/);
  });
});
