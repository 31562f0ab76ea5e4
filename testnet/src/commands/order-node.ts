import { createRpc, fetchValidators } from "@pyralog/sdk/client";
import { observeNodes, sendOrder, type NetworkFile, type OrderFor } from "#processes";
import { operatorOf, validatorAddressOf } from "./operators.ts";
import { nodeIn, nodesIn, runningNetworkIn } from "./running-network.ts";
import { walletCommand } from "./wallet-command.ts";

/** Generous, for busy machines. */
const timeoutMs = 5000;

/** Sends the order to the supervisor, and returns its report. */
export async function orderNode(home: string, order: OrderFor): Promise<string> {
  const network = runningNetworkIn(home);
  // `c0n0.cometbft` names a program beside a node.
  nodeIn(network, order.node.replace(/\..*/, ""));
  const done = await sendOrder(network.control, order);
  if (order.order !== "restart") return done;
  const jailed = await jailedOperator(network, order.node);
  if (jailed === undefined) return done;
  return (
    `${done}; its validator was jailed meanwhile, as it missed too many blocks. ` +
    `Let it back with \`${walletCommand(home)} validator unjail --from ${jailed}\``
  );
}

/** The node's operator if its validator is jailed, according to the highest other node. */
async function jailedOperator(network: NetworkFile, name: string): Promise<string | undefined> {
  const others = nodesIn(network).filter((node) => node.name !== name);
  const views = await observeNodes(others, { timeoutMs });
  const [best] = views
    .flatMap(({ height, name: seen }) => (height === undefined ? [] : [{ height, seen }]))
    .toSorted((a, b) => (a.height < b.height ? 1 : -1));
  const rpc = others.find((node) => node.name === best?.seen)?.rpc;
  const cluster = network.clusters.find(({ nodes }) => nodes.some((node) => node.name === name));
  if (rpc === undefined || cluster === undefined) return undefined;
  const address = validatorAddressOf(network, cluster);
  const validators = await fetchValidators(createRpc(rpc));
  const isJailed = validators.some((one) => one.operatorAddress === address && one.jailed);
  return isJailed ? operatorOf(network, cluster) : undefined;
}
