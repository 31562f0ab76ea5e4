/** A record is bought with a shielded payment, with real proofs on a real local network. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { bigEndian, hexFromBytes } from "@pyralog/chain/base";
import { addressFromText, bytesFromAddress } from "@pyralog/circuits/notes";
import {
  aHome,
  removeHome,
  startLocalNetwork,
  type LocalNetwork,
} from "../../e2e/a-local-network.ts";

const price = 1_234_567_000_000_000_000n;

describe("a record with a price", function () {
  this.timeout(900_000);
  let network: LocalNetwork;

  function told(args, status = 0) {
    const run = network.pyralog(...args, "--yes", "--json");
    assert.equal(run.status, status, run.stderr);
    return JSON.parse(run.stdout);
  }

  const notesOf = (who) => BigInt(told(["shield", "balance", "--from", who]).balances[0].amount);

  before(async () => {
    network = await startLocalNetwork({ home: aHome(), clusters: 1 });
  });

  after(async () => {
    await network.stop();
    removeHome(network.home);
  });

  it("is sold for its price alone, and no block shows the payee or the amount", async () => {
    const { address } = told(["shield", "address", "--from", "op0"]);
    told(["data", "put", "/for-sale/1", "the secret"]);
    told([
      "cluster",
      "grant",
      "carol",
      "/for-sale/",
      "--read",
      "--price",
      `${price}apyr`,
      "--pay-to",
      address,
    ]);
    const grant = told(["cluster", "grants"]).grants.find(({ prefix }) => prefix === "/for-sale/");
    assert.deepEqual([grant.price.amount, grant.price.payTo], [String(price), address]);
    told(["shield", "deposit", "5pyr", "--from", "carol"]);
    const [funds, earned] = [notesOf("carol"), notesOf("op0")];
    const buy = ["data", "across", "--from", "carol", "--at", "c0", "get /for-sale/1"];

    const unpaid = told(buy, 1);
    assert.deepEqual(
      [unpaid.outcome, unpaid.clusters[0].reason, unpaid.reads],
      ["aborted", "price", []],
    );

    const { outcome, reads, height, decidedHeight } = told([
      ...buy,
      "--pay-shielded",
      address,
      `${price}apyr`,
    ]);
    assert.deepEqual([outcome, reads[0].value], ["committed", "the secret"]);
    assert.deepEqual([notesOf("carol"), notesOf("op0")], [funds - price, earned + price]);

    const payee = bytesFromAddress(addressFromText(address, "pyr"));
    const secrets = [
      ...[address, String(price), "the secret"].map((text) => Buffer.from(text)),
      payee.subarray(0, 32),
      payee.subarray(32),
      bigEndian(price, 8),
    ].map(hexFromBytes);
    for (let at = height; at <= decidedHeight; at++) {
      const { result } = await (await fetch(`${network.rpc(0)}/block?height=${at}`)).json();
      const events = await (await fetch(`${network.rpc(0)}/block_results?height=${at}`)).text();
      const txs = result.block.data.txs.map((tx) => Buffer.from(tx, "base64"));
      const shown = Buffer.concat([...txs, Buffer.from(events)]).toString("hex");
      for (const secret of secrets) assert.ok(!shown.includes(secret), `${secret} is in ${at}`);
    }
  });
});
