/**
 * Gives a cluster's answers to the chain, as transactions of its agent through the node's own pool.
 * What gets lost is given again by whoever asked for it.
 */
import { emptyBytes, equalBytes, ok, refused, type Result } from "@pyralog/chain/base";
import {
  authQueryWires,
  baseAccountWire,
  nodeServiceWires,
  txServiceWires,
} from "@pyralog/chain/codec";
import { bytesFromBech32, type Crypto } from "@pyralog/chain/crypto";
import { gasPricesFromText, requiredFees, type Coins } from "@pyralog/chain/execution";
import { acrossWires } from "@pyralog/chain/modules";
import { membershipWires } from "@pyralog/governance/membership";
import type { AgentKeys } from "#config";
import type { Node } from "#validator/drivers";
import type { Log } from "#ports";
import { signedTx, simulatedTx, type AgentTx } from "./agent-tx.ts";
import { batchesOf, type DueAnswer } from "./answer-batches.ts";
import type { AskApplication } from "./ask-application.ts";
import { askParams } from "./recall.ts";

export interface SenderParts {
  readonly ask: AskApplication;
  readonly mempool: Pick<Node["mempool"], "submit"> & {
    readonly pool: Pick<Node["mempool"]["pool"], "has">;
  };
  /** The current keys and the retired ones: the registry says which account answers. */
  readonly keys: readonly AgentKeys[];
  readonly operator: string;
  readonly chainId: string;
  readonly crypto: Crypto;
  readonly log: Log;
}

interface Agent extends Account {
  readonly address: string;
  readonly key: AgentKeys["account"];
}

interface Account {
  readonly accountNumber: bigint;
  readonly sequence: bigint;
}

/** A block uses a little more or less gas than was simulated: 1.4 times that is allowed. */
const [gasNumerator, gasDenominator] = [14n, 10n];
/** The chain has the answers already, or their deadline has passed. */
const isLate = /nobody waits for it|timeout height/;

export class AnswerSender {
  readonly #parts: SenderParts;
  /** By transaction: the hash of its answer that waits in the mempool. */
  readonly #pooled = new Map<bigint, Uint8Array>();
  #last: Promise<void> = Promise.resolve();

  constructor(parts: SenderParts) {
    this.#parts = parts;
  }

  /** One message after the other, each with the next sequence. */
  send(answers: readonly DueAnswer[]): Promise<void> {
    this.#last = this.#last.then(() => this.#sendAll(answers));
    return this.#last;
  }

  async #sendAll(answers: readonly DueAnswer[]): Promise<void> {
    const { ask, mempool, log } = this.#parts;
    // A second copy of an answer would fail in its block, and its fee would not be refunded.
    for (const [id, hash] of this.#pooled) if (!mempool.pool.has(hash)) this.#pooled.delete(id);
    const unsent = answers.filter(({ id }) => !this.#pooled.has(id));
    const agent = unsent.length === 0 ? undefined : await this.#agent();
    if (agent === undefined) return;
    const params = await askParams(ask);
    if (params.kind === "refused") {
      return log.write("warn", "an answer was not taken", { reason: params.error });
    }
    for (const batch of batchesOf(unsent, params.value)) await this.#send(batch, agent);
  }

  /** Logs why the cluster cannot answer. */
  async #agent(): Promise<Agent | undefined> {
    const { ask, keys, operator, log } = this.#parts;
    const found = await ask({
      path: "/pyralog.membership.v1.Query/Cluster",
      wires: membershipWires.queryWires.Cluster,
      request: { operator },
    });
    const address = found.kind === "ok" ? found.value.cluster.agent : "";
    const named = address === "" ? emptyBytes : bytesFromBech32(address).bytes;
    const key = keys.find(({ account }) => equalBytes(account.address, named))?.account;
    if (key === undefined) {
      const remedy = "give every member the current config/agent_key.json, and restart it";
      const facts = { agent: address, remedy };
      log.write("error", "the cluster cannot answer: the registry names another agent", facts);
      return undefined;
    }
    const account = await this.#account(address);
    if (account !== undefined) return { ...account, address, key };
    const remedy = `pay something to ${address}`;
    log.write("error", "the cluster's agent cannot answer: it has no account", { remedy });
    return undefined;
  }

  async #send(answers: readonly DueAnswer[], agent: Agent): Promise<void> {
    const { operator, log } = this.#parts;
    const value = acrossWires.answersWire.encode({ agent: agent.address, operator, answers });
    const message = { typeUrl: `/${acrossWires.answersWire.name}`, value };
    const timeoutHeight = answers.reduce((last, { deadline }) => max(last, deadline), 0n);
    const tx = { message, sequence: agent.sequence, timeoutHeight };
    const gas = await this.#gasOf({ ...tx, gasLimit: 0n, fee: await this.#feesOf(1n) }, agent);
    if (gas.kind === "refused") {
      const facts = { reason: gas.error };
      if (isLate.test(gas.error)) log.write("info", "an answer was not needed any more", facts);
      else log.write("error", "the cluster's agent cannot answer", facts);
      return;
    }
    const gasLimit = (gas.value * gasNumerator) / gasDenominator;
    const priced = { ...tx, gasLimit, fee: await this.#feesOf(gasLimit) };
    const first = await this.#submit(priced, agent);
    // Another answer of this agent is still on its way into a block.
    const next = first.kind === "ok" ? undefined : expectedIn(first.error);
    const last =
      next === undefined ? first : await this.#submit({ ...priced, sequence: next }, agent);
    if (last.kind === "ok") for (const { id } of answers) this.#pooled.set(id, last.value);
    else log.write("warn", "an answer was not taken", { reason: last.error });
  }

  async #account(address: string): Promise<Account | undefined> {
    const found = await this.#parts.ask({
      path: "/cosmos.auth.v1beta1.Query/Account",
      wires: authQueryWires.Account,
      request: { address },
    });
    const account = found.kind === "ok" ? found.value.account : undefined;
    return account === undefined ? undefined : baseAccountWire.decode(account.value);
  }

  /** Taking a fee costs gas as well, so a simulation takes one. */
  async #gasOf(tx: AgentTx, { key }: Agent): Promise<Result<bigint, string>> {
    const simulated = await this.#parts.ask({
      path: "/cosmos.tx.v1beta1.Service/Simulate",
      wires: txServiceWires.Simulate,
      request: { tx: new Uint8Array(0), txBytes: simulatedTx(tx, key) },
    });
    return simulated.kind === "refused" ? simulated : ok(simulated.value.gasInfo?.gasUsed ?? 0n);
  }

  async #feesOf(gas: bigint): Promise<Coins> {
    const found = await this.#parts.ask({
      path: "/cosmos.base.node.v1beta1.Service/Config",
      wires: nodeServiceWires.Config,
      request: {},
    });
    // Any one of the prices is enough.
    const prices = found.kind === "ok" ? found.value.minimumGasPrice : "";
    return requiredFees(gasPricesFromText(prices), gas).slice(0, 1);
  }

  /** Its hash, or why it was refused. */
  async #submit(tx: AgentTx, agent: Agent): Promise<Result<Uint8Array, string>> {
    const signed = signedTx(tx, { ...this.#parts, ...agent });
    const { hash, outcome } = await this.#parts.mempool.submit(signed);
    if (outcome.kind === "refused") return refused(outcome.error.code);
    return outcome.value.code === 0 ? ok(hash) : refused(outcome.value.log);
  }
}

function max(one: bigint, other: bigint): bigint {
  return one > other ? one : other;
}

/** `account sequence mismatch, expected 5, got 4` → 5 */
function expectedIn(refusal: string): bigint | undefined {
  const found = /expected (\d+), got/.exec(refusal)?.[1];
  return found === undefined ? undefined : BigInt(found);
}
