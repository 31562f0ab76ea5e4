/**
 * Connects the chain to the cluster's thread: announces each final height, serves past heights'
 * events, and submits the cluster's votes. The cluster starts to take part once the chain's
 * registry names this node's agent, by its current key or a retired one.
 */
import { bytesFromBech32, type Crypto } from "@pyralog/chain/crypto";
import type { AgentKey, AgentKeys } from "#config";
import type { ChainEngine } from "#validator/engine";
import type { Gap, Recalled } from "./machine/gap.ts";
import type { HeightsRead } from "./machine/participant.ts";
import type { Clock, Log, Metrics, Timers } from "#ports";
import type { ChainCall, ChainRequest } from "./chain-messages.ts";
import { measureAgentFunds } from "./agent-funds.ts";
import { AnswerSender } from "./answer-sender.ts";
import { createAsking, type AskApplication } from "./ask-application.ts";
import { CrossClusterEvents } from "./cross-cluster-events.ts";
import type { CrossClusterStatus } from "./in-doubt-reporter.ts";
import { findOperator } from "./find-operator.ts";
import { askParams, recall } from "./recall.ts";

export interface ChainGatewayParts {
  readonly engine: ChainEngine;
  readonly crypto: Crypto;
  readonly agentKey: AgentKey;
  /** The cluster's operator, if configured; otherwise the one that names the agent. */
  readonly operator: string;
  readonly chainId: string;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  readonly metrics: Pick<Metrics, "set">;
}

/** Blocks between lookups: of the registry until it names the agent, then of the agent's funds. */
const heightsPerLook = 10n;
/** Another member's node may be slightly ahead of this one. */
const heightsAheadMax = 10n;
/** A few blocks' time, in nanoseconds. */
const longAgo = 10_000_000_000n;

export class ChainGateway {
  readonly #parts: ChainGatewayParts;
  readonly #ask: AskApplication;
  readonly #events: CrossClusterEvents;
  readonly #keys: readonly AgentKeys[];
  #status: CrossClusterStatus | undefined;
  #operator = "";
  #sender: AnswerSender | undefined;
  #isLooking = false;
  #isUnnamed = false;
  #isAhead = false;
  #complaint = "";

  constructor(parts: ChainGatewayParts) {
    this.#parts = parts;
    this.#ask = createAsking(parts.engine);
    this.#events = new CrossClusterEvents(parts);
    this.#keys = [parts.agentKey, ...parts.agentKey.retired];
  }

  /** The X25519 secrets, the current one first. */
  get encryptionKeys(): readonly Uint8Array[] {
    return this.#keys.map(({ encryption }) => encryption.secretKey);
  }

  get agentSecret(): Uint8Array {
    return this.#parts.agentKey.account.secretKey;
  }

  get accountKey(): AgentKeys["account"] {
    return this.#parts.agentKey.account;
  }

  /** The current one first. */
  get accountKeys(): readonly AgentKeys["account"][] {
    return this.#keys.map(({ account }) => account);
  }

  /** Whether the last lookup found no cluster that names the agent. */
  get isUnnamed(): boolean {
    return this.#isUnnamed;
  }

  /** Empty until the registry names the agent. */
  get operator(): string {
    return this.#operator;
  }

  /** Returns a function that unsubscribes. */
  open(tell: (call: ChainCall) => void): () => void {
    let looked: bigint | undefined;
    return this.#parts.engine.node.subscribe((event) => {
      if (event.kind !== "block-committed") return;
      this.#events.add(event);
      // Skip old blocks, since the cluster treats any announced height as the newest.
      if (this.#isLongAgo(event.block.header.time)) return;
      const { height } = event.block.header;
      this.#checkAhead(height);
      if (height % heightsPerLook === 0n) this.#measureFunds();
      if (this.#operator !== "") return tell({ kind: "height", height });
      if (looked !== undefined && height - looked < heightsPerLook) return;
      looked = height;
      void this.#look(tell);
    });
  }

  /** Handles a request or a report from the cluster's thread. */
  async hear(asked: ChainRequest, tell: (call: ChainCall) => void): Promise<void> {
    switch (asked.kind) {
      case "read":
        tell({ kind: "heights", number: asked.number, heights: await this.#read(asked.from) });
        return;
      case "recall":
        tell({ kind: "recalled", number: asked.number, recalled: await this.#recall(asked.gap) });
        return;
      case "answer":
        await this.#sender?.send(asked.answers);
        return;
      case "status":
        this.#status = asked.status;
    }
  }

  /** Whether a block is old. Syncing alone is not enough: a current node may lag by one block. */
  #isLongAgo(time: bigint): boolean {
    const { engine, clock } = this.#parts;
    return engine.node.syncing() && clock.now() - time > longAgo;
  }

  /** Detects data from another chain or after an export, which would silently miss outcomes. */
  #checkAhead(chainHeight: bigint): void {
    // After `chain reset` the node passes heights that its cluster has followed already.
    if (this.#parts.engine.node.syncing()) return;
    const clusterHeight = this.#status?.height ?? 0n;
    const wasAhead = this.#isAhead;
    this.#isAhead = clusterHeight > chainHeight + heightsAheadMax;
    if (!this.#isAhead || wasAhead) return;
    const remedy =
      "it serves its records, but takes no part in cross-cluster transactions until the chain " +
      "passes clusterHeight. If the chain went back and that is too long, back the records up, " +
      "then restore a backup that is no newer than the chain";
    const message = "the cluster's data has followed heights that this chain has not reached";
    this.#parts.log.write("error", message, { clusterHeight, chainHeight, remedy });
  }

  async #read(from: bigint): Promise<HeightsRead> {
    const heights = await this.#events.read(from);
    if (heights.events.every(({ submitted }) => submitted.length === 0)) return heights;
    const params = await askParams(this.#ask);
    return params.kind === "ok"
      ? { ...heights, sealedReadsBytesMax: params.value.readsBytesMax }
      : heights;
  }

  async #recall(gap: Gap): Promise<Recalled | undefined> {
    const { engine, log } = this.#parts;
    const height = (): bigint => engine.blocks.height();
    const recalled = await recall(gap, { ask: this.#ask, operator: this.#operator, height });
    if (recalled.kind === "ok") return recalled.value;
    const facts = { reason: recalled.error };
    log.write("warn", "cross-cluster outcomes cannot be queried: trying again", facts);
    return undefined;
  }

  async #look(tell: (call: ChainCall) => void): Promise<void> {
    if (this.#isLooking) return;
    const { engine, log, operator: configured } = this.#parts;
    this.#isLooking = true;
    const found = await findOperator({
      ask: this.#ask,
      keys: this.#keys,
      configured,
      remembered: this.#status?.cluster,
      validatorKey: engine.node.validatorKey().bytes,
    });
    this.#isLooking = false;
    this.#isUnnamed = found.kind === "refused";
    if (found.kind === "refused") return this.#complain(found.error.naming);
    const { operator, others } = found.value;
    if (others.length > 0) {
      const facts = { operator, others: others.slice(0, 16).join(" ") };
      log.write("warn", "other clusters name this node's agent too: they are ignored", facts);
    }
    this.#operator = operator;
    this.#measureFunds();
    const sending = { ask: this.#ask, keys: this.#keys, operator };
    this.#sender = new AnswerSender({ ...this.#parts, ...sending });
    log.write("info", "the cluster takes part in transactions across clusters", { operator });
    tell({ kind: "follow", cluster: bytesFromBech32(operator).bytes });
    tell({ kind: "height", height: engine.blocks.height() });
  }

  #measureFunds(): void {
    if (this.#operator === "") return;
    const { metrics, log } = this.#parts;
    measureAgentFunds({ ask: this.#ask, operator: this.#operator, metrics }).catch((err: unknown) =>
      log.write("warn", "cannot read the agent's balance", { err }),
    );
  }

  /** Stays silent for a cluster that has never taken part and is not configured to. */
  #complain(naming: readonly string[]): void {
    const { log } = this.#parts;
    const operators = naming.slice(0, 16).join(" ");
    const hasTakenPart = this.#status?.height !== undefined;
    const complaint = operators === "" && hasTakenPart ? "unnamed" : operators;
    if (complaint === this.#complaint) return;
    this.#complaint = complaint;
    if (operators !== "") {
      log.write("error", "no cluster that names this node's agent is known to be its own", {
        operators,
        remedy: "write your cluster's operator as cluster.operator into config.toml",
      });
    } else if (hasTakenPart) {
      log.write("error", "the cluster cannot follow the chain: no cluster names its agent", {
        remedy: "restore config/agent_key.json, or name this agent with `pyralog cluster agent`",
      });
    }
  }
}
