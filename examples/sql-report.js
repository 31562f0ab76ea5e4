// Joins two prefixes with SQL, then repeats the report at its revision after the data has changed.
import { readFileSync } from "node:fs";
import { connectData } from "pyralog-network/client";

const home = process.env.PYRALOG_HOME ?? ".pyralog";
const [c0] = JSON.parse(readFileSync(`${home}/network.json`, "utf8")).clusters;
const data = await connectData({ endpoints: [c0.nodes[0].etcd] });

await data.put("/shop/customers/1", JSON.stringify({ id: 1, name: "Ada" }));
await data.put("/shop/customers/2", JSON.stringify({ id: 2, name: "Grace" }));
await data.put("/shop/orders/1", JSON.stringify({ customer: 1, total: 0.1 }));
await data.put("/shop/orders/2", JSON.stringify({ customer: 1, total: 0.2 }));
await data.put("/shop/orders/3", JSON.stringify({ customer: 2, total: 19.99 }));

const report = `
  select c.name, count(*) as orders, sum(o.total) as total
  from records('/shop/orders/') o join records('/shop/customers/') c on c.id = o.customer
  group by 1 order by 1`;
const { rows, revisions } = await data.sql(report);
console.log("before:", rows);

await data.delete("/shop/orders/3");
console.log("now:", (await data.sql(report)).rows);
console.log("at", revisions, (await data.sql(report, { revision: revisions })).rows);
data.close();
