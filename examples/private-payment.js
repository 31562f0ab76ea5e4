// Carol moves coins into the shielded pool and pays a new account from there. The chain sees her
// deposit, but not the payment's sender, receiver, amount or memo.
import { readFileSync } from "node:fs";
import { formatAmount, parseAmount } from "pyralog-network/amounts";
import { connect } from "pyralog-network/client";
import { accountFromPhrase, createPhrase } from "pyralog-network/keys";

const home = process.env.PYRALOG_HOME ?? ".pyralog";
const [c0] = JSON.parse(readFileSync(`${home}/network.json`, "utf8")).clusters;
const [, , carol] = JSON.parse(readFileSync(`${home}/accounts.json`, "utf8"));

const client = await connect(c0.nodes[0].rpc);
// The first proof builds the proving key, which takes minutes. This shares it with the wallet.
const options = { cacheDirectory: home };
const payer = await client.shielded(await accountFromPhrase(carol.mnemonic), options);
const payee = await client.shielded(await accountFromPhrase(createPhrase()), options);

await payer.deposit(parseAmount("5pyr"));
console.log("Carol deposited 5pyr.");

const { height } = await payer.pay({
  to: payee.address,
  amount: parseAmount("2pyr"),
  memo: "invoice 42",
});
console.log(`The payment is final in block ${height}.`);
console.log(`The payee holds ${formatAmount(await payee.balance())}.`);
