// Alice buys item 42 from Bob. One transaction marks it sold in cluster c0, marks her order paid in
// cluster c1, and pays Bob: all of it or nothing. Both clusters must first grant Alice their prefix.
import { readFileSync } from "node:fs";
import { Etcd3 } from "etcd3";
import { formatAmount, parseAmount } from "pyralog-network/amounts";
import { connect } from "pyralog-network/client";
import { accountFromPhrase } from "pyralog-network/keys";

const home = process.env.PYRALOG_HOME ?? ".pyralog";
const [c0, c1] = JSON.parse(readFileSync(`${home}/network.json`, "utf8")).clusters;
const [alice, bob] = JSON.parse(readFileSync(`${home}/accounts.json`, "utf8"));

const shop = new Etcd3({ hosts: c0.nodes[0].etcd });
const orders = new Etcd3({ hosts: c1.nodes[0].etcd });
await shop.put("/stock/42").value("free");
await orders.put("/order/42").value("open");
shop.close();
orders.close();

const client = await connect(c0.nodes[0].rpc);
const purchase = {
  from: await accountFromPhrase(alice.mnemonic),
  parts: [
    { cluster: "c0", steps: "if /stock/42 = free put /stock/42 sold" },
    { cluster: "c1", steps: "if /order/42 = open put /order/42 paid" },
  ],
  payments: [{ to: bob.address, amount: parseAmount("5pyr") }],
};

const before = await client.balance(bob.address);
const { outcome, refusals } = await client.sendAcross(purchase);
console.log(`The purchase is ${outcome}.`);
for (const { cluster, reason } of refusals) console.log(`${cluster} refused: ${reason}`);
console.log(`Bob received ${formatAmount((await client.balance(bob.address)) - before)}.`);
