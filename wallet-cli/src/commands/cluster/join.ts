/** `pyralog cluster show | join | leave`: the cluster registry. */
import { membershipWires } from "@pyralog/governance/membership";
import { fetchClusters } from "@pyralog/sdk/client";
import { plain } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { findOperator, operatorAddress } from "@pyralog/sdk/tx";
import { act, actorOf } from "../tx/act.ts";
import { identityWorkFor } from "./identity-work.ts";

const statuses: ReadonlyMap<number, string> = new Map(
  Object.entries(membershipWires.clusterStatus).map(([name, status]) => [status, name]),
);

export function statusOf(cluster: membershipWires.Cluster): string {
  return statuses.get(cluster.status) ?? "unknown";
}

export function clusterJson(cluster: membershipWires.Cluster): {
  readonly [name: string]: string | readonly string[];
} {
  const { operator, name, region, endpoints, version, agent } = cluster;
  return { operator, name, region, endpoints, version, status: statusOf(cluster), agent };
}

export async function showCluster(context: Context, text: string): Promise<void> {
  const chain = await context.chain();
  const entries = await fetchClusters(context.rpc);
  const cluster = findOperator(context, { noun: "cluster", text, entries, chain });
  const json = clusterJson(cluster);
  context.output.answer({
    json,
    text: Object.entries(json)
      .map(([name, value]) => `${name.padEnd(11)}${plain(String(value))}`)
      .join("\n"),
  });
}

export async function joinNetwork(
  context: Context,
  asked: {
    readonly name: string;
    readonly region: string;
    readonly endpoints: string;
    readonly version: string;
  },
): Promise<void> {
  const actor = await actorOf(context);
  const { joinWire } = membershipWires;
  const endpoints = asked.endpoints.split(",").filter((endpoint) => endpoint !== "");
  const operator = operatorAddress(actor.bytes, actor.chain);
  const workNonce = await identityWorkFor(context, { operator, chainId: actor.chain.chainId });
  const value = joinWire.encode({ ...asked, operator, endpoints, workNonce });
  const messages = [{ typeUrl: `/${joinWire.name}`, value }];
  await act(context, { actor, messages, changes: [{ kind: "join", operator }] });
}

export async function leaveNetwork(context: Context): Promise<void> {
  const actor = await actorOf(context);
  const { leaveWire } = membershipWires;
  const operator = operatorAddress(actor.bytes, actor.chain);
  const messages = [{ typeUrl: `/${leaveWire.name}`, value: leaveWire.encode({ operator }) }];
  await act(context, { actor, messages, changes: [{ kind: "leave", operator }] });
}
