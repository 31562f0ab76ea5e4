// Logs a prefix, shows a key's changes, erases another key, and audits the log against a proof.
import { readFileSync } from "node:fs";
import { connectData } from "pyralog-network/client";

const home = process.env.PYRALOG_HOME ?? ".pyralog";
const [c0] = JSON.parse(readFileSync(`${home}/network.json`, "utf8")).clusters;
const data = await connectData({ endpoints: [c0.nodes[0].etcd] });

await data.history.enable("/ledger/");
await data.put("/ledger/42", "100");
await data.put("/ledger/42", "120");
await data.put("/ledger/43", "a person's address");

for await (const { revision, time, kind, value } of data.history.log("/ledger/42")) {
  console.log(`revision ${revision} at ${time.toISOString()}: ${kind} ${value}`);
}

// An auditor keeps this. It stays valid when another key is erased.
const proof = await data.history.prove("/ledger/42");
await data.history.erase("/ledger/43");

const { log, erasedEntries, findings } = await data.history.audit("/ledger/", { against: [proof] });
console.log(`${log.size} entries, ${erasedEntries} erased, ${findings.length} findings`);
data.close();
