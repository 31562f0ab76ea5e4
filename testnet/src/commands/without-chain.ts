/** Status output for the modes without a chain, `single` and `federated`. */
import { tableFromRows } from "@pyralog/wallet-cli/render";
import { isServing, type NetworkFile } from "#processes";
import { nodesIn } from "./running-network.ts";
import { explorerLine, postgresLine } from "./screen.ts";

const rowsMax = 12;

export function dataScreenFrom(network: NetworkFile, home: string): string {
  const nodes = nodesIn(network);
  const title =
    network.mode === "single" ? "one cluster" : `${network.clusters.length} federated clusters`;
  const rows = nodes.slice(0, rowsMax).map(({ name, etcd, metrics }) => [name, etcd, metrics]);
  const rule = "─".repeat(80);
  const [first, second] = network.clusters.map(({ nodes: [node] }) => node?.etcd);
  return [
    ...explorerLine(network),
    `Pyralog · ${title} · no chain`,
    `home ${home}`,
    rule,
    tableFromRows(["node", "data (etcd API)", "metrics"], rows),
    ...(nodes.length > rowsMax
      ? [`… and ${nodes.length - rowsMax} more: npx pyralog-testnet status`]
      : []),
    rule,
    `etcdctl --endpoints=${first} put colour red     npx pyralog data get colour`,
    ...postgresLine(network),
    ...(second === undefined
      ? []
      : [
          "npx pyralog replica add /shop/ --with c1 --mode active-active",
          `npx pyralog replica add /shop/ --with c0 --mode active-active --endpoint ${second}`,
        ]),
  ].join("\n");
}

export async function dataStatusOf(network: NetworkFile): Promise<string> {
  const silent = await silentIn(network);
  const rows = nodesIn(network).map(({ name, pid, etcd }) => [
    name,
    pid === null ? "down" : String(pid),
    silent.includes(name) ? "silent" : "serving",
    etcd,
  ]);
  return tableFromRows(["node", "pid", "state", "data"], rows);
}

export async function dataLineOf(network: NetworkFile): Promise<string> {
  const [count, silent] = [nodesIn(network).length, await silentIn(network)];
  const serving = `${count - silent.length} of ${count} nodes serving`;
  return silent.length === 0 ? serving : `${serving} · silent: ${silent.join(", ")}`;
}

export async function silentIn(network: NetworkFile): Promise<readonly string[]> {
  const nodes = nodesIn(network);
  const serving = await Promise.all(nodes.map(({ etcd }) => isServing(etcd)));
  return nodes.filter((_, index) => serving[index] !== true).map(({ name }) => name);
}

/** The ready event without the chain's fields. */
export function dataReadyEvent({ mode, clusters }: NetworkFile): object {
  const described = clusters.map(({ name, nodes }) => ({
    name,
    nodes: nodes.map(({ rpc: _rpc, p2p: _p2p, ethereum: _ethereum, ...node }) => node),
  }));
  return { event: "ready", mode, clusters: described };
}
