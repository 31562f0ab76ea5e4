/** Reads a cluster's anchors from the node's own chain, and sends new ones as its agent. */
import { equalBytes, ok, refused, type Result } from "@pyralog/chain/base";
import { bankQueryWires } from "@pyralog/chain/codec";
import { bytesFromBech32 } from "@pyralog/chain/crypto";
import type { Coins } from "@pyralog/chain/execution";
import { anchorWires } from "@pyralog/chain/modules";
import { membershipWires } from "@pyralog/governance/membership";
import { AgentAccount, type AgentParts, type ChainGateway } from "#federation/cross-cluster";
import { agentUnnamed, noFunds, noModule, refusedBy, type Problem } from "./problems.ts";

export interface AnchorChain {
  /** Undefined while the chain is behind, or the last anchors wait for their block. */
  logs(): Promise<Result<readonly anchorWires.AnchoredLog[], Problem> | undefined>;
  /** A trial only finds out whether the heads could be sent. */
  send(batch: {
    readonly heads: readonly anchorWires.ProvedHead[];
    readonly isTrial: boolean;
  }): Promise<Problem | undefined>;
}

interface Parts extends AgentParts {
  readonly gateway: Pick<ChainGateway, "operator" | "isUnnamed" | "accountKeys">;
  readonly isSyncing: () => boolean;
}

type Agent = NonNullable<Awaited<ReturnType<AgentAccount["find"]>>>;

/** Matches the refusals of heads that another member, or a break, has overtaken. */
const isOvertaken = /anchored already|does not extend the anchored/;

/** Anchoring stops while the agent can still pay for its votes and storage audits. */
const feesKept = 100n;

export class AnchorSender implements AnchorChain {
  readonly #parts: Parts;
  readonly #account: AgentAccount;
  #pooled: readonly Uint8Array[] = [];

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#account = new AgentAccount(parts);
  }

  async logs(): ReturnType<AnchorChain["logs"]> {
    const { ask, engine, gateway, isSyncing } = this.#parts;
    // A second proof from the same anchor would fail in its block, and still cost a fee.
    this.#pooled = this.#pooled.filter((hash) => engine.mempool.has(hash));
    if (isSyncing() || this.#pooled.length > 0) return undefined;
    if (gateway.operator === "") return gateway.isUnnamed ? refused(agentUnnamed) : undefined;
    const found = await ask({
      path: "/pyralog.anchors.v1.Query/Logs",
      wires: anchorWires.queryWires.Logs,
      request: { cluster: gateway.operator },
    });
    if (found.kind === "ok") return ok(found.value.logs);
    return refused(found.error.includes("unknown query path") ? noModule : refusedBy(found.error));
  }

  async send({ heads, isTrial }: Parameters<AnchorChain["send"]>[0]): Promise<Problem | undefined> {
    const found = await this.#agent();
    if (found.kind === "refused") return found.error;
    const [agent, wire] = [found.value, anchorWires.anchorMessageWire];
    const cluster = this.#parts.gateway.operator;
    const value = wire.encode({ sender: agent.address, cluster, heads });
    const message = { typeUrl: `/${wire.name}`, value };
    const tx = await this.#account.price({ message, timeoutHeight: 0n }, agent);
    if (tx.kind === "refused") return problemOf(tx.error, agent);
    if (!(await this.#canPay(agent, tx.value.fee))) return noFunds(agent.address);
    if (isTrial) return undefined;
    const sent = await this.#account.submit(tx.value, agent);
    if (sent.kind === "refused") return problemOf(sent.error, agent);
    this.#pooled = [...this.#pooled, sent.value];
    return undefined;
  }

  async #agent(): Promise<Result<Agent, Problem>> {
    const { ask, gateway } = this.#parts;
    const found = await ask({
      path: "/pyralog.membership.v1.Query/Cluster",
      wires: membershipWires.queryWires.Cluster,
      request: { operator: gateway.operator },
    });
    if (found.kind === "refused") return refused(refusedBy(found.error));
    const address = found.value.cluster.agent;
    if (address === "") return refused(agentUnnamed);
    const { bytes } = bytesFromBech32(address);
    const key = gateway.accountKeys.find((each) => equalBytes(each.address, bytes));
    if (key === undefined) return refused(agentUnnamed);
    const agent = await this.#account.find({ address, key });
    return agent === undefined ? refused(noFunds(address)) : ok(agent);
  }

  async #canPay({ address }: Agent, [fee]: Coins): Promise<boolean> {
    if (fee === undefined) return true;
    const held = await this.#parts.ask({
      path: "/cosmos.bank.v1beta1.Query/Balance",
      wires: bankQueryWires.Balance,
      request: { address, denom: fee.denom },
    });
    return (
      held.kind === "refused" || BigInt(held.value.balance?.amount ?? 0) >= fee.amount * feesKept
    );
  }
}

function problemOf(refusal: string, { address }: Agent): Problem | undefined {
  if (isOvertaken.test(refusal)) return undefined;
  return refusal.includes("insufficient funds") ? noFunds(address) : refusedBy(refusal);
}
