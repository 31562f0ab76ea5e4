// Logs a prefix, shows a key's changes, proves one, erases another key, and audits the log.
import { readFileSync } from "node:fs";
import { connect, connectData } from "pyralog-network/client";

const home = process.env.PYRALOG_HOME ?? ".pyralog";
const [c0] = JSON.parse(readFileSync(`${home}/network.json`, "utf8")).clusters;
const { etcd, rpc: node } = c0.nodes[0];
const data = await connectData({ endpoints: [etcd] });

await data.history.enable("/ledger/");
await data.put("/ledger/42", "100");
await data.put("/ledger/42", "120");
await data.put("/ledger/43", "a person's address");

for await (const { revision, time, kind, value } of data.history.log("/ledger/42")) {
  console.log(`revision ${revision} at ${time.toISOString()}: ${kind} ${value}`);
}

// This waits for the next anchor. The proof stays valid when another key is erased.
const proof = await data.history.prove("/ledger/42", { node });
await data.history.erase("/ledger/43");

// Anyone can check it, with the chain alone.
const anchors = await (await connect(node)).anchors();
const { change, anchor, breaks } = await anchors.verify(proof);
console.log(`${change.value} was anchored at height ${anchor.height}; ${breaks.length} breaks`);

const { log, erasedEntries, findings } = await data.history.audit("/ledger/", { node });
console.log(`${log.size} entries, ${erasedEntries} erased, ${findings.length} findings`);
data.close();
