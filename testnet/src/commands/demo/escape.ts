/**
 * `pyralog-testnet demo escape`: makes rollup payments with real proofs, stops the sequencer, and
 * has every user exit with only a mnemonic. Every balance is checked.
 */
import { randomUUID } from "node:crypto";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { defined } from "@pyralog/chain/base";
import { bigintAt, textAt } from "@pyralog/sdk/client";
import { displayFromAmount } from "@pyralog/sdk/text";
import { sendOrder, type NetworkNode, type Session } from "#processes";
import { runWallet } from "./wallet.ts";

export interface Check {
  readonly what: string;
  /** In apyr. */
  readonly amount: bigint;
}

interface Stage {
  readonly session: Session;
  readonly home: string;
  readonly signal: AbortSignal;
}

const pyr = 10n ** 18n;
/** A fixed fee for each transaction of the escape makes the public balances exact. */
const [txFee, feeFlag] = [pyr / 100n, "--fees 0.01pyr"];
const units = [{ base: "apyr", display: "pyr", exponent: 18 }];
const finalMsMax = 30 * 60_000;

export class EscapeDemo {
  readonly #stage: Stage;
  readonly #checks: Check[] = [];
  readonly #sequencer: NetworkNode;
  /** Another cluster's node: the wallets never depend on the sequencer's. */
  readonly #witness: NetworkNode;
  #steps = 0;

  constructor(stage: Stage) {
    const [first, second] = stage.session.network().clusters.flatMap(({ nodes }) => nodes);
    this.#stage = stage;
    this.#sequencer = defined(first, "the network has a sequencer");
    this.#witness = defined(second, "the network has a second node");
  }

  /** @throws Error if a command fails or a balance is not as expected */
  async run(): Promise<readonly Check[]> {
    this.#announce("Alice deposits 10 PYR. A first run generates the proving key, for minutes.");
    await this.#pyralog("rollup deposit 10pyr --from alice");
    await this.#expectRollup("alice", 10n * pyr);
    await this.#payAcrossCrash();
    this.#announce("Alice withdraws 2 PYR.");
    const before = await this.#publicBalance("alice");
    await this.#pyralog("rollup withdraw 2pyr --from alice");
    await this.#expectRollup("alice", 5n * pyr);
    this.#expect("alice's public balance grew by", {
      amount: (await this.#publicBalance("alice")) - before,
      expected: 2n * pyr,
    });
    await this.#escape();
    return this.#checks;
  }

  async #payAcrossCrash(): Promise<void> {
    this.#announce("Alice pays Bob 3 PYR. The sequencer accepts, and is killed before its proof.");
    const hash = textAt(
      await this.#pyralog("rollup send bob 3pyr --from alice --wait pool"),
      "hash",
    );
    await this.#order("kill");
    await this.#expectRollup("bob", 0n);
    this.#announce("The sequencer restarts, and proves the payment from its disk.");
    await this.#order("restart");
    const endMs = performance.now() + finalMsMax;
    for (let said = "", status = ""; status !== "final"; said = status) {
      await sleep(2000, undefined, { signal: this.#stage.signal });
      status = textAt(await this.#quietly(`rollup status ${hash}`), "status");
      if (status !== said) say(`     ${status}`);
      if (status === "dropped" || performance.now() > endMs) throw new Error("the payment is lost");
    }
    await this.#expectRollup("alice", 7n * pyr);
    await this.#expectRollup("bob", 3n * pyr);
  }

  async #escape(): Promise<void> {
    this.#announce("The sequencer is killed for good, and its disk is deleted.");
    await this.#order("kill");
    rmSync(this.#sequencer.home, { recursive: true });
    this.#announce("Alice deposits 1 PYR more, which no sequencer will ever take.");
    const before = await this.#publicBalance("alice");
    const queued = await this.#pyralog(`rollup deposit 1pyr --from alice --wait pool ${feeFlag}`);
    await this.#quietly(`tx wait ${textAt(queued, "hash")}`);
    this.#announce("Alice has only her mnemonic. She forces an exit, waits, freezes, and exits.");
    const fees = txFee + (await this.#exitByMnemonic("alice"));
    // The deposit and the queue fees were refunded.
    this.#expect("apart from transaction fees, alice's public balance grew by", {
      amount: (await this.#publicBalance("alice")) + fees - before,
      expected: 5n * pyr,
    });
    this.#announce("Bob, who never used the rollup himself, exits the same way.");
    const bobBefore = await this.#publicBalance("bob");
    const bobFees = await this.#exitByMnemonic("bob");
    this.#expect("apart from transaction fees, bob's public balance grew by", {
      amount: (await this.#publicBalance("bob")) + bobFees - bobBefore,
      expected: 3n * pyr,
    });
    const amount = bigintAt(await this.#quietly("rollup status"), "totalBalance");
    this.#expect("the frozen rollup still holds", { amount, expected: 0n });
  }

  /** Exits from an empty wallet home. Returns the fees, which are lower if the queue is overdue. */
  async #exitByMnemonic(name: string): Promise<bigint> {
    const { session, signal } = this.#stage;
    const { mnemonic } = defined(
      session.accounts.find((account) => account.name === name),
      "the network has this account",
    );
    const home = join(this.#stage.home, `new-wallet-of-${name}`);
    const passwordFile = join(home, "password");
    mkdirSync(home);
    writeFileSync(passwordFile, randomUUID(), { mode: 0o600 });
    const flags = ["--home", home, "--node", this.#witness.rpc, "--password-file", passwordFile];
    await runWallet({ line: `keys import ${name}`, flags, input: `${mnemonic}\n`, signal });
    const exited = await runWallet({ line: `rollup exit ${feeFlag}`, flags, signal });
    return txFee * BigInt(listAt(exited, "steps").length);
  }

  #pyralog(line: string, isQuiet = false): Promise<unknown> {
    const { home, signal } = this.#stage;
    const sequencer = line.startsWith("rollup") ? ["--sequencer", this.#sequencer.rpc] : [];
    const flags = ["--home", home, "--node", this.#witness.rpc, ...sequencer];
    return runWallet({ line, flags, isQuiet, signal });
  }

  #quietly(line: string): Promise<unknown> {
    return this.#pyralog(line, true);
  }

  async #order(order: "kill" | "restart"): Promise<void> {
    await sendOrder(this.#stage.session.network().control, { order, node: this.#sequencer.name });
  }

  async #publicBalance(name: string): Promise<bigint> {
    return firstBalanceIn(await this.#quietly(`account balance ${name}`));
  }

  async #expectRollup(name: string, expected: bigint): Promise<void> {
    const amount = firstBalanceIn(await this.#quietly(`rollup balance ${name}`));
    this.#expect(`${name}'s final rollup balance is`, { amount, expected });
  }

  #expect(what: string, { amount, expected }: { amount: bigint; expected: bigint }): void {
    if (amount !== expected) throw new Error(`${what} ${shown(amount)}, not ${shown(expected)}`);
    this.#checks.push({ what, amount });
    say(`   ok: ${what} ${shown(amount)}`);
  }

  #announce(step: string): void {
    say(`\n${++this.#steps}. ${step}`);
  }
}

function listAt(answer: unknown, name: string): readonly unknown[] {
  const list: unknown = Reflect.get(Object(answer), name);
  return Array.isArray(list) ? list : [];
}

function firstBalanceIn(answer: unknown): bigint {
  return bigintAt(listAt(answer, "balances")[0], "amount");
}

function shown(amount: bigint): string {
  return displayFromAmount({ denom: "apyr", amount }, units);
}

function say(line: string): void {
  process.stderr.write(`${line}\n`);
}
