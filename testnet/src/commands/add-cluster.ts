/**
 * `pyralog-testnet add-cluster`: starts one more node, and prints the commands to join the chain.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { base64FromBytes } from "@pyralog/chain/base";
import { ConfigError, homePaths, loadValidatorKey } from "@pyralog/node/config";
import { showAgent } from "@pyralog/node/commands";
import { createRpc, fetchAdmission } from "@pyralog/sdk/client";
import {
  hasChain,
  NetworkError,
  sendOrder,
  type NetworkCluster,
  type NetworkFile,
} from "#processes";
import { payFromFaucet } from "./faucet.ts";
import { operatorOf, validatorAddressOf } from "./operators.ts";
import { runningNetworkIn } from "./running-network.ts";
import { walletCommand } from "./wallet-command.ts";

/** In the network's token. The part not staked pays for fees and a deposit. */
const funds = 50_000;
const stake = 40_000;

/** @throws NetworkError, or the wallet's error if the operator cannot be funded. */
export async function addCluster(home: string): Promise<string> {
  const { control, clusters, ...running } = runningNetworkIn(home);
  if (!hasChain(running)) {
    const added = await sendOrder(control, { order: "add-cluster", node: "" });
    return `${added} runs; share keys with it by \`npx pyralog replica add\``;
  }
  // Query first: on a chain without a cluster registry this fails before anything is created.
  const admission = await fetchAdmission(createRpc(clusters[0]?.nodes[0]?.rpc ?? ""));
  const node = await sendOrder(control, { order: "add-cluster", node: "" });
  const network = runningNetworkIn(home);
  const cluster = clusterOf(network, node);
  const operator = operatorOf(network, cluster);
  const token = network.denom.slice(1);
  await payFromFaucet(home, { to: cluster.operator, amount: `${funds}${token}` });
  const agent = await showAgent(homeOf(cluster));
  await payFromFaucet(home, { to: agent.slice(0, agent.indexOf(" ")), amount: `1${token}` });
  const wallet = walletCommand(home);
  const from = `--from ${operator}`;
  return [
    `${node} runs, and its operator ${operator} has ${funds} ${token.toUpperCase()}. It joins by`,
    `  ${wallet} cluster join ${cluster.name} ${from}`,
    `  ${wallet} validator create ${stake}${token} --name ${cluster.name} ${from} ` +
      `--pubkey ${publicKeyIn(cluster)}`,
    `  ${wallet} cluster agent ${agent} ${from}`,
    ...(admission === "open" ? [] : proposalLines(home, { network, cluster })),
  ].join("\n");
}

function clusterOf({ clusters }: NetworkFile, node: string): NetworkCluster {
  const cluster = clusters.find(({ nodes }) => nodes.some(({ name }) => name === node));
  if (cluster !== undefined) return cluster;
  throw new NetworkError({
    code: "NODE_UNKNOWN",
    message: `${node} runs, but network.json could not be written; make room, and restart it`,
  });
}

function homeOf({ nodes: [node] }: NetworkCluster): string {
  return node?.home ?? "";
}

function publicKeyIn(cluster: NetworkCluster): string {
  const key = loadValidatorKey(homePaths(homeOf(cluster)).validatorKey);
  if (key.kind === "refused") throw new ConfigError([key.error]);
  return base64FromBytes(key.value.publicKey);
}

/** If admission needs a vote, writes the proposal file for the operator. */
function proposalLines(
  home: string,
  { network, cluster }: { readonly network: NetworkFile; readonly cluster: NetworkCluster },
): readonly string[] {
  const path = join(home, `admit-${cluster.name}.json`);
  const proposal = {
    title: `Admit ${cluster.name}`,
    summary: "Its power counts from then on.",
    messages: [
      {
        "@type": "/pyralog.membership.v1.MsgSetStatus",
        operator: validatorAddressOf(network, cluster),
        status: 2,
      },
    ],
  };
  writeFileSync(path, `${JSON.stringify(proposal, undefined, 2)}\n`);
  return [
    "and, as a vote admits each cluster here, by a proposal that enough vote for:",
    `  ${walletCommand(home)} gov propose ${path} --from ${operatorOf(network, cluster)}`,
  ];
}
