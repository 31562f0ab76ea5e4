/** Two shards with TLS and users, as an operator sets them up. Each table spans both shards. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { saveSettings } from "@pyralog/node/config";
import { controlPath, sendOrder, Session } from "#processes";
import { connectData } from "../../../../sdk/src/library/data.ts";
import { aHome, removeHome } from "../../e2e/a-local-network.ts";
import { portOf } from "../../e2e/port-of.ts";
import { authority, serverCertificate, serverKey } from "../../e2e/tls-certificates.ts";
import { eventually, root, run, tool } from "../kubernetes/programs.ts";
import { definition, records } from "./samples.ts";

const orders = [
  ["/orders/1", '{"customer": "ada", "total": 0.10, "placed": "2030-01-01T09:00:00"}'],
  ["/orders/2", '{"customer": "ada", "total": 0.20}'],
  ["/orders/3", '{"customer": "grace", "total": 19.99, "placed": "2030-01-03T09:00:00"}'],
];
const tables = {
  orders: "customer text not null, total decimal(18,2), placed timestamp",
  samples: definition,
  salaries: 'amount integer, xmin double, "system xmin" text',
};
const users = [
  "user add root:secret",
  "user grant-role root root",
  "role add sales",
  "role grant-permission sales --prefix read /orders/",
  "role grant-permission sales --prefix read /samples/",
  "user add ada:lovelace",
  "user add pg_monitor:metrics",
  "user grant-role ada sales",
  "auth enable",
];

export async function startOurs() {
  const home = aHome();
  const shape = { mode: "federated", clusters: 1, shards: 2 };
  const session = await Session.start({
    ...shape,
    home,
    basePort: portOf(0),
    exited: () => undefined,
  });
  const stop = () => session.stop().then(() => removeHome(home));
  try {
    await session.ready();
    const { clusters, shards } = session.network();
    const nodes = [clusters[0].nodes[0], shards[0].nodes[0]];
    await fill(nodes[0].etcd);
    const files = { ca: authority, cert: serverCertificate, key: serverKey };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text);
    for (const node of nodes) {
      const [cert, key] = [join(home, "cert"), join(home, "key")];
      saveSettings(node.home, { "cluster.cert_file": cert, "cluster.key_file": key });
      await sendOrder(controlPath(home), { order: "restart", node: node.name });
    }
    const [rootPort, shardPort] = nodes.map(({ postgres }) => Number(new URL(postgres).port));
    return { rootPort, shardPort, authorityFile: join(home, "ca"), stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function fill(endpoint) {
  const pyralog = (...args) =>
    run([process.execPath, `${root}wallet-cli/bin/pyralog.js`, ...args, "--endpoint", endpoint]);
  const data = await connectData({ endpoints: [endpoint] });
  for (const [key, value] of [...orders, ...records]) await data.put(key, value);
  data.close();
  for (const [name, columns] of Object.entries(tables)) {
    await pyralog("table", "create", name, `/${name}/`, columns);
  }
  await pyralog("index", "create", "orders", "customer");
  for (const prefix of ["/orders/3", "/samples/b"]) {
    await eventually(() => pyralog("shard", "move", prefix, "s1"));
  }
  for (const words of users)
    await run([tool("etcdctl"), "--endpoints", endpoint, ...words.split(" ")]);
}
