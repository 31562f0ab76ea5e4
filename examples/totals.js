// Two banks prove their deposits, and an auditor checks the sum of both in one proof, without
// learning a balance or either bank's own sum. It takes some minutes; `pyralog prover build` helps.
import { readFileSync } from "node:fs";
import { connect, connectData } from "pyralog-network/client";
import { accountFromPhrase } from "pyralog-network/keys";
import { commitTotal, mergeTotals, proveTotal } from "pyralog-network/totals";

const directory = process.env.PYRALOG_HOME ?? ".pyralog";
const [c0] = JSON.parse(readFileSync(`${directory}/network.json`, "utf8")).clusters;
const [alice, bob] = JSON.parse(readFileSync(`${directory}/accounts.json`, "utf8"));
const { rpc, etcd: endpoint } = c0.nodes[0];

const banks = [
  { owner: alice, prefix: "/north/", balances: ["1250.75", "99.25"] },
  { owner: bob, prefix: "/south/", balances: ["400.10"] },
];

const data = await connectData({ endpoints: [endpoint] });
for (const { prefix, balances } of banks) {
  for (const [id, balance] of balances.entries()) {
    await data.put(`${prefix}${id}`, JSON.stringify({ balance }));
  }
}
data.close();

const proofs = [];
for (const { owner, prefix } of banks) {
  const from = await accountFromPhrase(owner.mnemonic);
  const request = { from, prefix, field: "balance", decimals: 2, endpoint, directory };
  const { snapshot } = await commitTotal(rpc, request);
  const { content } = await proveTotal(snapshot, {
    progress: ({ done, total }) => console.error(`${prefix}: ${done} of ${total} steps`),
  });
  proofs.push(content);
}
const merged = await mergeTotals(proofs, { directory });

const auditor = await connect(rpc);
const owners = [alice.address, bob.address];
const { count, sum } = await auditor.verifyTotal(merged.content, { owners });
console.log(`${count} accounts hold ${sum}.`);
