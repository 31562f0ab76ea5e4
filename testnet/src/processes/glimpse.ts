/** Polls each node's progress towards the next block, and describes what is missing. */
import { statSync } from "node:fs";
import { createRpc, fetchRound, type Round } from "@pyralog/sdk/client";
import { logPath } from "./log-file.ts";
import { observeNodes } from "./observe.ts";
import { outsideEtcdOf } from "./outside-etcd.ts";
import { rpcUrl, type NodePlan } from "./plan.ts";
import { isPortOpen } from "./ports.ts";

export interface Glimpse {
  readonly name: string;
  /** Undefined while the node does not respond, or serves no data yet. */
  readonly height: bigint | undefined;
  readonly peers: number;
  readonly round: Round | undefined;
  /** The log's size, which shows progress before the node responds. */
  readonly logBytes: number;
}

/** Generous, for busy machines. */
const timeoutMs = 5000;

export function glimpsesOf(nodes: readonly NodePlan[]): Promise<readonly Glimpse[]> {
  return Promise.all(nodes.map(glimpseOf));
}

async function glimpseOf(node: NodePlan): Promise<Glimpse> {
  const { name, home } = node;
  const rpc = rpcUrl(node);
  const logBytes = statSync(logPath(home), { throwIfNoEntry: false })?.size ?? 0;
  // A refused connection costs far less than a failed request, and starting nodes need the CPU.
  const isListening = await isPortOpen(Number(new URL(rpc).port));
  const [view] = isListening ? await observeNodes([{ name, rpc }], { timeoutMs }) : [];
  const height = view?.height !== undefined && (await isServed(node)) ? view.height : undefined;
  const round = height === undefined ? undefined : await roundOf(rpc);
  return { name, height, peers: view?.peers ?? 0, round, logBytes };
}

async function isServed(node: NodePlan): Promise<boolean> {
  if (await isPortOpen(node.dataPort)) return true;
  const outside = outsideEtcdOf(node);
  return outside !== undefined && outside.etcd !== `127.0.0.1:${node.dataPort}`;
}

async function roundOf(url: string): Promise<Round | undefined> {
  try {
    return await fetchRound(createRpc(url, { timeoutMs }));
  } catch {
    return undefined;
  }
}

/** A value that changes on any progress: a node starts, responds, connects or begins a round. */
export function markOf(glimpses: readonly Glimpse[]): string {
  return glimpses
    .map(({ height, peers, round, logBytes }) =>
      [height, peers, round?.height, round?.round, logBytes].join("/"),
    )
    .join(" ");
}

/** The genesis time, if it is still in the future. */
export function beginsMs(glimpses: readonly Glimpse[], nowMs: number): number | undefined {
  const starts = glimpses.flatMap(({ height, round }) =>
    height === 0n && round !== undefined && round.startMs > nowMs ? [round.startMs] : [],
  );
  return starts.length === 0 ? undefined : Math.max(...starts);
}

export function missingOf(glimpses: readonly Glimpse[], nowMs: number): string {
  const silent = glimpses.filter(({ height }) => height === undefined).map(({ name }) => name);
  if (silent.length > 0) return `${silent.join(", ")} to answer`;
  const begins = beginsMs(glimpses, nowMs);
  if (begins !== undefined) return `the time of genesis, ${new Date(begins).toISOString()}`;
  const furthest = glimpses.reduce<Round | undefined>(
    (best, { round }) => (isFurther(round, best) ? round : best),
    undefined,
  );
  const peers = Math.min(...glimpses.map((each) => each.peers));
  const where = `height ${furthest?.height ?? 1n}, round ${furthest?.round ?? 0}`;
  return `a block: ${where}, least peers of a node ${peers}`;
}

function isFurther(round: Round | undefined, best: Round | undefined): boolean {
  if (round === undefined || best === undefined) return round !== undefined;
  return round.height === best.height ? round.round > best.round : round.height > best.height;
}
