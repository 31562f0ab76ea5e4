/** `pyralog cluster list | show | join | leave`: who runs which cluster. */
import { membershipWires } from "@pyralog/governance/membership";
import { fetchAdmission, fetchClusters } from "#client";
import { plain, tableFromRows } from "#render";
import type { Context } from "../context.ts";
import { findOperator, operatorAddress } from "../stake/find-operator.ts";
import { act, actorOf } from "../tx/act.ts";

const statuses: ReadonlyMap<number, string> = new Map(
  Object.entries(membershipWires.clusterStatus).map(([name, status]) => [status, name]),
);

function clusterJson(cluster: membershipWires.Cluster): {
  readonly [name: string]: string | readonly string[];
} {
  const { operator, name, region, endpoints, version, agent } = cluster;
  const status = statuses.get(cluster.status) ?? "unknown";
  return { operator, name, region, endpoints, version, status, agent };
}

export async function listClusters(context: Context): Promise<void> {
  await context.chain();
  const [clusters, admission] = await Promise.all([
    fetchClusters(context.rpc),
    fetchAdmission(context.rpc),
  ]);
  const rule =
    admission === "open" ? "Open: stake suffices to validate." : "A vote admits each cluster.";
  context.output.answer({
    json: { admission, clusters: clusters.map(clusterJson) },
    text: [
      tableFromRows(
        ["cluster", "status", "region", "operator"],
        clusters.map(({ name, status, region, operator }) => [
          plain(name).slice(0, 20),
          statuses.get(status) ?? "unknown",
          plain(region).slice(0, 12),
          operator.length > 24 ? `${operator.slice(0, 16)}…${operator.slice(-4)}` : operator,
        ]),
      ),
      rule,
    ].join("\n"),
  });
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
  const value = joinWire.encode({ ...asked, operator, endpoints });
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
