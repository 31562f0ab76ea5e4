// Watches a prefix with a stock etcd client, while a job under it is queued, run and removed.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { Etcd3 } from "etcd3";

const home = process.env.PYRALOG_HOME ?? ".pyralog";
const [c0] = JSON.parse(readFileSync(`${home}/network.json`, "utf8")).clusters;
const etcd = new Etcd3({ hosts: c0.nodes[0].etcd });

const watcher = await etcd.watch().prefix("/jobs/").create();
watcher.on("put", ({ key, value, mod_revision: revision }) => {
  console.log(`revision ${revision}: ${key.toString()} = ${value.toString()}`);
});
watcher.on("delete", ({ key, mod_revision: revision }) => {
  console.log(`revision ${revision}: ${key.toString()} deleted`);
});
const deleted = once(watcher, "delete");

await etcd.put("/jobs/42").value("queued");
await etcd.put("/jobs/42").value("running");
await etcd.delete().key("/jobs/42");

await deleted;
await watcher.cancel();
etcd.close();
