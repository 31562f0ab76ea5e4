// Defines a strict table with an index, has a bad record refused, and finds records by the index.
import { readFileSync } from "node:fs";
import { connectData } from "pyralog-network/client";

const home = process.env.PYRALOG_HOME ?? ".pyralog";
const [c0] = JSON.parse(readFileSync(`${home}/network.json`, "utf8")).clusters;
const data = await connectData({ endpoints: [c0.nodes[0].etcd] });

const columns = "customer text not null, total decimal(18,2)";
await data.tables.create("invoices", { prefix: "/invoices/", columns, strict: true });
await data.tables.createIndex("invoices", "customer");

await data.put("/invoices/1", JSON.stringify({ customer: "ada", total: "19.99" }));
await data.put("/invoices/2", JSON.stringify({ customer: "grace", total: "5.00" }));
await data.put("/invoices/3", JSON.stringify({ customer: "ada", total: "7.50" }));
await data
  .put("/invoices/4", JSON.stringify({ customer: "ada", total: "much" }))
  .catch((error) => console.log("refused:", error.message));

const found = await data.find("invoices", { customer: "ada", total: { gte: 10 } });
console.log(`read ${found.examined} by the index on ${found.index}:`, found.records);

await data.tables.drop("invoices");
data.close();
