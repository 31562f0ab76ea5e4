// Alice pays twenty new accounts in a STARK rollup, without waiting for each payment. The vote on
// open-stark-rollup.json must have passed.
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { parseAmount } from "pyralog-network/amounts";
import { connect } from "pyralog-network/client";
import { accountFromPhrase, createPhrase } from "pyralog-network/keys";

const home = process.env.PYRALOG_HOME ?? ".pyralog";
const [c0] = JSON.parse(readFileSync(`${home}/network.json`, "utf8")).clusters;
const [alice] = JSON.parse(readFileSync(`${home}/accounts.json`, "utf8"));

const client = await connect(c0.nodes[0].rpc);
const payer = await accountFromPhrase(alice.mnemonic);
const rollup = await client.rollup(payer, { cacheDirectory: home });
const { id, proofSystem } = await rollup.status();
if (proofSystem !== "stark") throw new Error("Open a STARK rollup first: see examples/README.md.");

await rollup.deposit(parseAmount("20pyr"));
let last = "";
for (let count = 0; count < 20; count++) {
  const { address: to } = await accountFromPhrase(createPhrase());
  ({ hash: last } = await rollup.pay({ to, amount: parseAmount("1pyr") }, { wait: false }));
}

// An account's operations become final in their order.
let outcome = await rollup.operation(last);
while (outcome.status === "accepted" || outcome.status === "proved") {
  await sleep(1000);
  outcome = await rollup.operation(last);
}
console.log(`The twenty payments in rollup ${id} are ${outcome.status}.`);
