/**
 * Operators of simulated validators. Each queries a running node for its validator's status, then
 * sends one transaction to join, leave, change its power or unjail.
 */
import type { Application } from "@pyralog/chain/abci";
import { hexFromBytes, type Prng } from "@pyralog/chain/base";
import { keyWire, type Any } from "@pyralog/chain/codec";
import type { Crypto } from "@pyralog/chain/crypto";
import { slashingWires } from "@pyralog/governance/slashing";
import { stakingWires } from "@pyralog/governance/staking";
import { signTx } from "@pyralog/sdk/client";
import type { HeldStake } from "#checkers";
import { accountOf, delegationOf, stakesOf } from "./node-contents.ts";
import {
  guestPower,
  simChainId,
  simDenom,
  simGasPrice,
  simStakeUnit,
  strongPower,
  type SimOperator,
} from "./sim-genesis.ts";
import type { SimNode } from "./sim-node.ts";
import { anyOf, stakeMessage } from "./stake-messages.ts";

const gasLimit = 2_000_000n;
const fee = [{ denom: simDenom, amount: gasLimit * simGasPrice }];
const unitsMin = 50;
const unitsMax = 100;

export class SimOperators {
  /** By node index. */
  readonly #operators: readonly SimOperator[];
  readonly #crypto: Crypto;
  readonly #nodes: readonly SimNode[];
  readonly #prng: Prng;
  readonly #sent: (tx: Uint8Array) => void;

  constructor(options: {
    readonly operators: readonly SimOperator[];
    readonly crypto: Crypto;
    readonly nodes: readonly SimNode[];
    readonly prng: Prng;
    readonly sent: (tx: Uint8Array) => void;
  }) {
    this.#operators = options.operators;
    this.#crypto = options.crypto;
    this.#nodes = options.nodes;
    this.#prng = options.prng;
    this.#sent = options.sent;
  }

  /** Returns whether a transaction was sent; false if the node already validates. */
  join(node: SimNode): boolean {
    return this.#act(node, ({ operator, held }) => {
      const own = BigInt(guestPower) * simStakeUnit;
      if (held === undefined) return [creation(operator, { node, amount: own })];
      if (!held.jailed) return [];
      const missing = own - held.tokens;
      // A validator that left has withdrawn its stake; one jailed for downtime still has most of
      // it.
      const isGone = missing > own / 2n;
      return [...(isGone ? [delegated(operator, missing)] : []), unjailed(operator)];
    });
  }

  /** Undelegates all self-stake, which removes the validator from the set. */
  leave(node: SimNode): boolean {
    return this.#act(node, ({ operator, held }) =>
      held === undefined || held.jailed ? [] : [undelegated(operator, held.tokens)],
    );
  }

  /** Like `leave`, but also works if others have since delegated to the validator. */
  withdraw(node: SimNode): boolean {
    return this.#act(node, ({ operator, application }) => {
      const { address: from, validator } = operator;
      const own = delegationOf(application, { from, validator });
      return own === 0n ? [] : [undelegated(operator, own)];
    });
  }

  /** Raises the self-stake, or lowers it to the initial amount. */
  weigh(node: SimNode): boolean {
    return this.#act(node, ({ operator, application }) => {
      const { address: from, validator } = operator;
      const least = BigInt(strongPower) * simStakeUnit;
      const more = delegationOf(application, { from, validator }) - least;
      if (more > 0n && this.#prng.chance(1, 2)) return [undelegated(operator, more)];
      const units = unitsMin + this.#prng.below(unitsMax - unitsMin + 1);
      return [delegated(operator, BigInt(units) * simStakeUnit)];
    });
  }

  /** A jailed validator tries to unjail; that fails if it double-signed. */
  unjailSomebody(): void {
    const node = this.#nodes[this.#prng.below(this.#operators.length)];
    if (node === undefined) return;
    this.#act(node, ({ operator, held }) =>
      held?.jailed === true && held.tokens > 0n ? [unjailed(operator)] : [],
    );
  }

  #act(node: SimNode, draw: (standing: Standing) => readonly Any[]): boolean {
    const operator = this.#operators[node.index];
    const running = this.#nodes.filter((one) => one.application !== undefined);
    const application = running[this.#prng.below(Math.max(1, running.length))]?.application;
    if (operator === undefined || application === undefined) return false;
    const held = stakesOf(application).get(hexFromBytes(node.address));
    const messages = draw({ operator, application, held });
    if (messages.length === 0) return false;
    const { accountNumber, sequence } = accountOf(application, operator.address);
    const { publicKey, secretKey } = operator;
    const draft = { messages, memo: "", fee, gasLimit, sequence, publicKey };
    const signer = { secretKey, chainId: simChainId, accountNumber, crypto: this.#crypto };
    const tx = signTx(draft, signer);
    this.#sent(tx);
    for (const one of running) void one.node?.mempool.submit(tx);
    return true;
  }
}

/** A validator's status, according to a running node. */
interface Standing {
  readonly operator: SimOperator;
  readonly application: Application;
  readonly held: HeldStake | undefined;
}

function creation(
  { address, validator }: SimOperator,
  of: { readonly node: SimNode; readonly amount: bigint },
): Any {
  const { node, amount } = of;
  const empty = stakingWires.createValidatorWire.empty();
  return anyOf(stakingWires.createValidatorWire, {
    ...empty,
    description: { ...empty.description, moniker: node.name },
    commission: { rate: "0", maxRate: "0", maxChangeRate: "0" },
    minSelfDelegation: "1",
    delegatorAddress: address,
    validatorAddress: validator,
    pubkey: {
      typeUrl: "/cosmos.crypto.ed25519.PubKey",
      value: keyWire.encode({ key: node.publicKey }),
    },
    value: { denom: simDenom, amount: amount.toString() },
  });
}

function delegated({ address: from, validator }: SimOperator, amount: bigint): Any {
  return stakeMessage(stakingWires.delegateWire, { from, validator, amount });
}

function undelegated({ address: from, validator }: SimOperator, amount: bigint): Any {
  return stakeMessage(stakingWires.undelegateWire, { from, validator, amount });
}

function unjailed({ validator }: SimOperator): Any {
  return anyOf(slashingWires.unjailWire, { validatorAddr: validator });
}
