/** The 80 × 24 screen that `npm start` prints when the network is ready. */
import { tableFromRows } from "@pyralog/wallet-cli/render";
import type { NetworkFile, NodeView } from "#processes";

export interface ScreenFacts {
  readonly home: string;
  readonly network: NetworkFile;
  readonly views: readonly NodeView[];
  /** `1,000,000 PYR`, by the account's name. */
  readonly balances: ReadonlyMap<string, string>;
}

/** More validators than this would not leave room for the rest. */
const rowsMax = 4;
const columns = 80;

export function screenFrom(facts: ScreenFacts): string {
  const { network, home } = facts;
  const rule = "─".repeat(columns);
  const title = `Pyralog Network · ${network.chainId} · ${counted(network)}`;
  return [
    ...explorerLine(network),
    title,
    cut(`home ${home}`),
    ...nodeLines(facts),
    rule,
    ...validatorLines(facts),
    rule,
    cut(`DEV ONLY · funded accounts; phrases in ${home}/accounts.json`),
    ...accountLines(facts),
    postgresLine(network)[0] ?? rule,
    "npx pyralog tx send bob 1.5pyr --from alice --yes     npx pyralog-testnet --help",
  ].join("\n");
}

export function explorerLine({ clusters }: NetworkFile): readonly string[] {
  const url = clusters[0]?.nodes[0]?.explorer;
  return url === undefined ? [] : [`Explorer ${url}`];
}

export function postgresLine({ clusters }: NetworkFile): readonly string[] {
  const url = clusters[0]?.nodes[0]?.postgres;
  return url === undefined ? [] : [`psql ${url}`];
}

function nodeLines({ network }: ScreenFacts): readonly string[] {
  const nodes = network.clusters.flatMap((cluster) => cluster.nodes);
  const rows = nodes.slice(0, rowsMax).map(({ name, rpc, p2p, metrics, etcd }) => {
    const [, port = "etcd"] = /^127\.0\.0\.1(:\d+)$/.exec(etcd) ?? [];
    return [name, rpc, String(p2p), metrics, port];
  });
  const table = tableFromRows(["node", "RPC (and /websocket)", "p2p", "metrics", "data"], rows);
  return [...table.split("\n"), ...moreLine(nodes.length), ...ethereumLine(network)];
}

/** Ethereum wallets and tools take one URL, and any node will do. */
function ethereumLine({ clusters }: NetworkFile): readonly string[] {
  const urls = clusters.flatMap(({ nodes }) => nodes.map(({ ethereum }) => ethereum));
  const [first, ...others] = urls.filter((url) => url !== undefined).slice(0, rowsMax);
  if (first === undefined) return [];
  const ports = others.map((url) => url.slice(url.lastIndexOf(":")));
  return [["Ethereum JSON-RPC (MetaMask, Hardhat)", first, ...ports].join(" ")];
}

function validatorLines({ network, views }: ScreenFacts): readonly string[] {
  const rows = network.clusters.slice(0, rowsMax).map(({ name, operator, nodes }) => {
    const view = views.find((seen) => seen.name === nodes[0]?.name);
    const power = view === undefined ? "" : view.power.toString();
    return [name, power, (view?.validatorAddress ?? "").slice(0, 12), operator];
  });
  const table = tableFromRows(["validator", "power", "address", "operator"], rows);
  return table.split("\n");
}

function accountLines({ network, balances }: ScreenFacts): readonly string[] {
  const people = network.accounts.filter(({ name }) => !/^op\d+$/.test(name));
  const rows = people.map(({ name, address }) => [name, balances.get(name) ?? "", address]);
  const [first = [], ...others] = rows;
  return tableFromRows(first, others).split("\n");
}

function moreLine(count: number): readonly string[] {
  return count > rowsMax ? [`… and ${count - rowsMax} more: npx pyralog-testnet status`] : [];
}

function counted({ clusters }: NetworkFile): string {
  const validators = clusters.length === 1 ? "1 validator" : `${clusters.length} validators`;
  const nodes = clusters.flatMap((cluster) => cluster.nodes).length;
  return nodes === clusters.length ? validators : `${validators} · ${nodes} nodes`;
}

function cut(line: string): string {
  return line.length <= columns ? line : `${line.slice(0, columns - 1)}…`;
}
