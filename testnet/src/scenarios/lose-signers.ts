/**
 * Repeatedly kills, pauses or isolates the first cluster's signer while clients write to it. Counts
 * the blocks that lack its vote, and checks that nothing is double-signed.
 */
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { defined, equalBytes } from "@pyralog/chain/base";
import { commitFromJson, JsonNode, parseGenesis, type Commit } from "@pyralog/chain/types";
import { homePaths, loadValidatorKey, orThrow } from "@pyralog/node/config";
import { createRpc, fetchStatus } from "@pyralog/sdk/client";
import { violation } from "#checkers";
import {
  sendOrder,
  type NetworkCluster,
  type NetworkFile,
  type NetworkNode,
  type Order,
} from "#processes";
import { Load } from "./record-load.ts";
import { Signatures } from "./signatures.ts";

const waitMsMax = 90_000;
const askMsMax = 2_000;

const faults: readonly { readonly name: string; readonly begin: Order; readonly end: Order }[] = [
  { name: "killed", begin: "kill", end: "restart" },
  { name: "paused", begin: "pause", end: "resume" },
  { name: "cut off", begin: "partition", end: "heal" },
];

interface SignersLost {
  /** Blocks without the cluster's vote, from each fault until its victim is back. */
  readonly missed: readonly number[];
  readonly heights: bigint;
  readonly acknowledged: number;
  /** Already has all commits. The caller should add the nodes' disks once they are stopped. */
  readonly signatures: Signatures;
}

/** @throws Violation `DOUBLE_SIGN`; `LIVENESS`, also where a validator leaves the set */
export async function loseSigners(
  network: NetworkFile,
  options: {
    readonly rounds: number;
    /** Between two writes of each client; none by default. */
    readonly pauseMs?: number;
    readonly say: (line: string) => void;
  },
): Promise<SignersLost> {
  const { rounds, pauseMs, say } = options;
  const members = defined(network.clusters[0], "there is a cluster").nodes;
  const all = network.clusters.flatMap(({ nodes }) => nodes);
  const commits = await Commits.of(network);
  const load = new Load(members, { pauseMs });
  const missed: number[] = [];
  try {
    await commits.untilVoted(all);
    for (let round = 0; round < rounds; round++) {
      const fault = defined(faults[round % faults.length], "there are faults");
      const signer = await signerAmong(members);
      const others = all.filter((node) => node !== signer);
      const sides = [[signer.name], others.map(({ name }) => name)];
      const before = commits.missed;
      await sendOrder(network.control, { order: fault.begin, node: signer.name, sides });
      await signerAmong(members.filter((node) => node !== signer));
      await commits.untilVoted(others);
      await sendOrder(network.control, { order: fault.end, node: signer.name });
      await until(`${signer.name} is back`, () => isBack(signer, commits.height));
      await commits.untilVoted(others);
      missed.push(commits.missed - before);
      say(`${signer.name}, the signer, was ${fault.name}: ${missed.at(-1)} blocks lack the vote`);
    }
  } finally {
    await load.stop();
  }
  const { height: heights, signatures } = commits;
  return { missed, heights, acknowledged: load.acknowledged.size, signatures };
}

/** The member that currently signs. @throws Violation `LIVENESS` */
export async function signerAmong(members: readonly NetworkNode[]): Promise<NetworkNode> {
  let signers: readonly NetworkNode[] = [];
  await until("one member signs", async () => {
    const active = await Promise.all(members.map((node) => gauge(node, "signer_active")));
    signers = members.filter((_, index) => active[index] === 1);
    return signers.length === 1;
  });
  return defined(signers[0], "there is one");
}

/** Reads every commit in order, as recorded in the following block. */
export class Commits {
  readonly signatures: Signatures;
  height = 0n;
  missed = 0;
  readonly #address: Uint8Array;
  readonly #validators: number;

  static async of({
    clusters,
  }: {
    readonly clusters: readonly Pick<NetworkCluster, "nodes">[];
  }): Promise<Commits> {
    const paths = homePaths(defined(clusters[0]?.nodes[0], "there is a node").home);
    const genesis = parseGenesis(readFileSync(paths.genesis, "utf8"));
    if (genesis.kind === "refused") throw genesis.error;
    const { address } = orThrow(loadValidatorKey(paths.validatorKey));
    const signatures = await Signatures.create(genesis.value);
    return new Commits(signatures, { address, validators: clusters.length });
  }

  private constructor(
    signatures: Signatures,
    chain: { readonly address: Uint8Array; readonly validators: number },
  ) {
    this.signatures = signatures;
    this.#address = chain.address;
    this.#validators = chain.validators;
  }

  /** Resolves when a block that is decided after the call has the cluster's vote. */
  async untilVoted(witnesses: readonly NetworkNode[]): Promise<void> {
    const rpc = createRpc(defined(witnesses.at(-1), "there are witnesses").rpc);
    const from = (await fetchStatus(rpc)).height;
    await until("the cluster votes", async () => {
      const last = (await fetchStatus(rpc)).height;
      let isVoted = false;
      // Skip the newest commit: it is the witness's local one, which lacks late signatures.
      while (this.height + 1n < last) {
        const told = new JsonNode(await rpc.call("commit", { height: String(++this.height) }));
        isVoted = this.#see(commitFromJson(told.get("signed_header").get("commit").value));
      }
      return isVoted && this.height > from;
    });
  }

  #see(commit: Commit): boolean {
    const { signatures, height } = commit;
    if (signatures.length !== this.#validators) {
      throw violation("LIVENESS", { claim: "nobody is jailed", height });
    }
    this.signatures.seeCommit(commit);
    const isVoted = signatures.some(
      (one) => one.kind === "commit" && equalBytes(one.validatorAddress, this.#address),
    );
    if (!isVoted) this.missed++;
    return isVoted;
  }
}

export async function isBack(node: NetworkNode, height: bigint): Promise<boolean> {
  const isLinked = (await gauge(node, "failover_voters_reachable")) === 3;
  return isLinked && ((await gauge(node, "consensus_latest_block_height")) ?? 0) > height;
}

/** Undefined while the node does not answer. */
async function gauge({ metrics }: NetworkNode, name: string): Promise<number | undefined> {
  try {
    const text = await (await fetch(metrics, { signal: AbortSignal.timeout(askMsMax) })).text();
    return Number(new RegExp(`^\\w+_${name}\\{.*\\} (\\S+)$`, "m").exec(text)?.[1]);
  } catch {
    return undefined;
  }
}

export async function until(claim: string, isSo: () => Promise<boolean>): Promise<void> {
  const endMs = performance.now() + waitMsMax;
  while (!(await isSo())) {
    if (performance.now() > endMs) throw violation("LIVENESS", { claim, waitedMs: waitMsMax });
    await sleep(200);
  }
}
