/**
 * Simulated contract users: they deploy contracts, transfer tokens, stake and vote through
 * contracts, and make mistakes. Each signs both Ethereum and Cosmos transactions with one key.
 */
import {
  bigEndian,
  bytesFromText,
  concatBytes,
  emptyBytes,
  fromBigEndian,
  hexFromBytes,
  type Prng,
} from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import { baseFeeOf } from "@pyralog/contracts";
import { sendMessage, signTx } from "@pyralog/sdk/client";
import { violation } from "#checkers";
import { accountOf } from "../node-contents.ts";
import type { SimCrypto } from "../sim-crypto.ts";
import {
  simChainId,
  simDenom,
  simGasPrice,
  simStakeUnit,
  type SimAccount,
} from "../sim-genesis.ts";
import type { SimNode } from "../sim-node.ts";
import type { Decided } from "../watchers.ts";
import {
  callOf,
  creationOf,
  destruction,
  tokenSupply,
  words,
  type ProgramName,
} from "./programs.ts";
import { contractAddress, signEthereum } from "./sign-ethereum.ts";

const contractActionNames = [
  "deployment",
  "token transfer",
  "overdraft",
  "endless loop",
  "CPU exhaustion",
  "replacement",
  "diary entry",
  "stake",
  "stake taken back",
  "vote",
  "destruction",
  "payment",
  "payment in Cosmos' form",
] as const;
export type ContractAction = (typeof contractActionNames)[number];
export const contractActions: readonly ContractAction[] = contractActionNames;

/** The expected errors of the actions that are meant to fail. */
const ends: ReadonlyMap<ContractAction, string> = new Map([
  ["overdraft", "execution reverted"],
  ["endless loop", "out of gas"],
  ["CPU exhaustion", "CPU limit exceeded"],
  ["stake taken back", "execution reverted"],
]);

const gas = 500_000n;
/** Enough gas for the EVM to yield during the loop. */
const gasOfLoop = 150_000n;
const gasOfSend = 200_000n;
const unitsMax = 40;
const slotPrefix = bytesFromText("evm/\u0003");
const staking = bigEndian(0x0800n, 20);
const voting = bigEndian(0x0805n, 20);

interface Plan {
  readonly action: ContractAction;
  readonly program?: ProgramName;
  readonly to?: Uint8Array;
  readonly data?: Uint8Array;
  readonly value?: bigint;
  readonly gasLimit?: bigint;
  readonly tip?: bigint;
}

type Drawn = Required<Pick<Plan, "action" | "to" | "value">>;

interface Waiting extends Pick<Plan, "action" | "program"> {
  /** The address of the contract that it would create. */
  readonly makes: Uint8Array;
}

export interface SimContractsOptions {
  /** Nobody else uses these accounts. */
  readonly accounts: readonly SimAccount[];
  readonly crypto: SimCrypto;
  readonly prng: Prng;
  readonly sent: (tx: Uint8Array) => void;
  /** Operators whose validators may gain power. */
  readonly trusted: readonly SimAccount[];
  /** How many proposals there may be to vote on. */
  readonly proposals: () => number;
}

export class SimContracts {
  /** Counts of the actions that executed as their senders intended. */
  readonly done = new Map<ContractAction, number>();
  readonly #options: SimContractsOptions;
  readonly #prng: Prng;
  readonly #sequences = new Map<SimAccount, bigint>();
  readonly #waiting = new Map<string, Waiting>();
  readonly #made = new Map<ProgramName, Uint8Array[]>();

  constructor(options: SimContractsOptions) {
    this.#options = options;
    this.#prng = options.prng;
  }

  /** Sends one user's transaction to a running node. */
  act(nodes: readonly SimNode[]): void {
    const running = nodes.filter(({ node }) => node !== undefined);
    const { node, application } = this.#pick(running) ?? {};
    const by = this.#pick(this.#options.accounts);
    if (node === undefined || application === undefined || by === undefined) return;
    const { sequence, accountNumber } = accountOf(application, by.address);
    const expected = this.#sequences.get(by) ?? 0n;
    const nonce = expected > sequence ? expected : sequence;
    const plan = this.#plan();
    const isCosmos = plan.action === "payment in Cosmos' form";
    const tx = isCosmos
      ? this.#cosmosPayment(by, { sequence: nonce, accountNumber })
      : this.#ethereum(by, { nonce, plan });
    if (plan.action === "replacement") {
      // Send the version without a tip first, perhaps to another node: either may get into a block.
      const first = this.#ethereum(by, { nonce, plan: { ...plan, tip: 0n } });
      this.#options.sent(first);
      void this.#pick(running)?.node?.mempool.submit(first);
    }
    this.#options.sent(tx);
    const makes = contractAddress(by.bytes, nonce);
    this.#waiting.set(hexFromBytes(sha256(tx)), { ...plan, makes });
    void node.mempool.submit(tx).then(({ outcome }) => {
      const isIn = outcome.kind === "ok" && outcome.value.code === 0;
      // After a rejection, the next nonce is read from the committed state.
      if (isIn) this.#sequences.set(by, nonce + 1n);
      else this.#sequences.delete(by);
      return undefined;
    });
  }

  #ethereum(
    { secretKey }: SimAccount,
    { nonce, plan }: { readonly nonce: bigint; readonly plan: Plan },
  ): Uint8Array {
    const { to = emptyBytes, data = emptyBytes, value = 0n, gasLimit = gas, tip = 0n } = plan;
    const { crypto } = this.#options;
    return signEthereum({ nonce, to, data, value, gasLimit, tip }, { secretKey, crypto });
  }

  #cosmosPayment(
    { address: from, secretKey, publicKey }: SimAccount,
    account: { readonly sequence: bigint; readonly accountNumber: bigint },
  ): Uint8Array {
    const { sequence, accountNumber } = account;
    const to = this.#pick(this.#options.accounts)?.address ?? from;
    const messages = [sendMessage({ from, to, amount: [{ denom: simDenom, amount: 1n }] })];
    const fee = [{ denom: simDenom, amount: gasOfSend * simGasPrice }];
    const draft = { messages, memo: "", fee, gasLimit: gasOfSend, sequence, publicKey };
    const { crypto } = this.#options;
    return signTx(draft, { secretKey, chainId: simChainId, accountNumber, crypto });
  }

  #plan(): Plan {
    const action = this.#pick(contractActions) ?? "payment";
    const to = this.#pick(this.#options.accounts)?.bytes ?? emptyBytes;
    const value = BigInt(1 + this.#prng.below(unitsMax));
    return this.#plans[action]({ action, to, value });
  }

  readonly #plans: Readonly<Record<ContractAction, (drawn: Drawn) => Plan>> = {
    deployment: () => this.#deployment(this.#pick(["token", "agent", "diary", "loop"]) ?? "token"),
    "token transfer": ({ action, to, value }) =>
      this.#use("token", { action, data: words(to, value) }),
    overdraft: ({ action, to }) =>
      this.#use("token", { action, data: words(to, tokenSupply + 1n) }),
    "endless loop": ({ action }) => this.#use("loop", { action, gasLimit: gasOfLoop }),
    "CPU exhaustion": ({ action }) => this.#use("adder", { action }),
    replacement: (drawn) => ({ ...drawn, tip: baseFeeOf(simGasPrice) / 10n }),
    "diary entry": ({ action, value }) => this.#use("diary", { action, value }),
    stake: (drawn) => this.#stake(drawn, 0n),
    "stake taken back": (drawn) => this.#stake(drawn, 1n),
    vote: ({ action }) => {
      const call = callOf("vote(uint64,uint8)", BigInt(this.#options.proposals()), 1n);
      return this.#use("agent", { action, data: concatBytes([words(0n, voting), call]) });
    },
    destruction: ({ action, value }) => ({ action, data: destruction, value }),
    payment: (drawn) => drawn,
    "payment in Cosmos' form": (drawn) => drawn,
  };

  /** A contract delegates the call's value. If it then reverts, the delegation must be undone. */
  #stake({ action, value: units }: Drawn, reverts: bigint): Plan {
    const value = units * simStakeUnit;
    const operator = this.#pick(this.#options.trusted)?.bytes ?? emptyBytes;
    const call = callOf("delegate(address,uint256)", operator, value);
    return this.#use("agent", {
      action,
      value,
      data: concatBytes([words(reverts, staking), call]),
    });
  }

  /** Uses an existing instance of the program, or deploys one first. */
  #use(program: ProgramName, plan: Plan): Plan {
    const to = this.#pick(this.#made.get(program) ?? []);
    return to === undefined ? this.#deployment(program) : { ...plan, to };
  }

  #deployment(program: ProgramName): Plan {
    return { action: "deployment", program, data: creationOf(program) };
  }

  /** Call once per height. */
  decided({ block, response }: Pick<Decided, "block" | "response">): void {
    for (const [index, tx] of block.txs.entries()) {
      const key = hexFromBytes(sha256(tx));
      const sent = this.#waiting.get(key);
      if (sent === undefined) continue;
      this.#waiting.delete(key);
      const { action, program, makes } = sent;
      const [end] = response.txResults[index]?.log.split(":") ?? [];
      if (end !== (ends.get(action) ?? "")) continue;
      this.done.set(action, (this.done.get(action) ?? 0) + 1);
      if (program === undefined) continue;
      this.#made.set(program, [...(this.#made.get(program) ?? []), makes]);
    }
  }

  /** @throws Violation if a token's supply has changed. */
  check(nodes: readonly SimNode[]): void {
    const states = nodes.flatMap(({ state }) => (state === undefined ? [] : [state.latest()]));
    const latest = states.toSorted((one, other) => Number(other.version - one.version))[0];
    for (const token of this.#made.get("token") ?? []) {
      const slots = latest?.scan({ prefix: concatBytes([slotPrefix, token]) }) ?? [];
      let sum = 0n;
      for (const [, value] of slots) sum += fromBigEndian(value);
      if (sum !== tokenSupply) throw violation("SUPPLY", { token: hexFromBytes(token), sum });
    }
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items[this.#prng.below(Math.max(1, items.length))];
  }
}
