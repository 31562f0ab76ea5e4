/** Runs a chain through random steps, with the naive checks after each block. */
import assert from "node:assert/strict";
import { defined, equalBytes, hexFromBytes } from "@pyralog/chain/base";
import { bech32FromBytes } from "@pyralog/chain/crypto";
import { MsgWithdrawDelegatorReward } from "cosmjs-types/cosmos/distribution/v1beta1/tx";
import type { FinalizeBlockResponse, Misbehavior } from "@pyralog/chain/abci";
import { createHeight, createPower, type TxResult } from "@pyralog/chain/types";
import {
  QueryTallyResultRequest,
  QueryTallyResultResponse,
} from "cosmjs-types/cosmos/gov/v1/query";
import { MsgVoteWeighted } from "cosmjs-types/cosmos/gov/v1/tx";
import { type AnyMessage, type Person } from "@pyralog/testnet/kit";
import { anyOf, keyAddress, StakedChain, stakingWith, unit } from "./a-staked-chain.ts";
import { Accounting, sum } from "./accounting.ts";
import { checkCarriedOver } from "./carried-over.ts";
import {
  checkAccounting,
  checkSet,
  checkSlash,
  checkSupply,
  checkTally,
  valueOf,
  type Change,
  type Options,
} from "./naive-checks.ts";
import { actors, messageOf, rotatedKeys, type Action } from "./random-actions.ts";
import { allowanceOf, sendingOf } from "./random-grants.ts";
import type { Rules, Step, Story } from "./random-story.ts";

/** Returns a count of each kind of event. */
export function liveThrough({ rules, steps }: Story): ReadonlyMap<string, number> {
  const life = new Life(rules);
  for (const step of steps) life.live(step);
  life.end();
  return life.counts;
}

class Life {
  readonly staked: StakedChain;
  #accounting: Accounting;
  /** By proposal, then by voter: what the chain accepted. */
  readonly #votes = new Map<bigint, Map<string, Options>>();
  readonly #fallen = new Set<string>();
  readonly #formerKeys = new Map<string, string>();
  readonly counts = new Map<string, number>();

  constructor({ doubleSign, downtime, unbonding, validatorsMax }: Rules) {
    const accounts = actors.map(({ address }) => ({ address, amount: 1000n * unit }));
    const sections = {
      mint: {},
      gov: {
        params: {
          quorum: "0.1",
          voting_period: "12s",
          expedited_voting_period: "6s",
          max_deposit_period: "12s",
        },
      },
      staking: stakingWith(
        { unbonding_time: unbonding, max_validators: validatorsMax, historical_entries: "3" },
        { accounts },
      ),
      slashing: {
        params: {
          signed_blocks_window: "4",
          downtime_jail_duration: "3s",
          slash_fraction_double_sign: doubleSign,
          slash_fraction_downtime: downtime,
        },
      },
    };
    this.staked = new StakedChain(sections, { genesis: { accounts }, node: { invariants: false } });
    this.staked.block();
    const { chain } = this.staked;
    const txs = actors.map((from, index) =>
      chain.tx({ messages: [allowanceOf(from, index)], signers: [from] }),
    );
    this.staked.block({ txs });
    this.#accounting = new Accounting(this.staked.chain);
  }

  live(step: Step): void {
    const { staked } = this;
    const before = this.#accounting;
    const sent = this.#send(step.actions);
    const misbehavior = this.#fault(step);
    const { seconds } = step;
    const absent = step.absent.flatMap((name) => [name, ...rotatedKeys(name)]);
    const txs = sent.map(({ tx }) => tx);
    const response = staked.block({ txs, seconds, absent, misbehavior });
    for (const [index, { message }] of sent.entries()) {
      const result = response.txResults[index];
      this.#hear(message, result);
      const isSponsored = result?.events.some(({ type }) => type === "use_feegrant") === true;
      if (isSponsored && result?.code === 0) this.#count("delegated");
    }
    const after = new Accounting(staked.chain);
    this.#accounting = after;
    checkAccounting(after);
    checkSupply(response, { before, after });
    this.#checkFaults(response, before);
    const isDecided = response.events.some(({ type }) => type === "active_proposal");
    if (!isDecided) checkSet(after, staked.powers);
    this.#checkTallies({ before, after });
  }

  /**
   * Checks that an export restarts with the same state, and that withdrawing all rewards leaves
   * only dust.
   */
  end(): void {
    checkCarriedOver(this.staked);
    const { chain } = this.staked;
    const { delegations } = this.#accounting;
    const txs = actors.flatMap((from) => {
      const own = delegations.filter(({ delegator }) => equalBytes(delegator, from.bytes));
      const messages = own.map(({ validator }) =>
        anyOf(MsgWithdrawDelegatorReward, {
          delegatorAddress: from.address,
          validatorAddress: bech32FromBytes({ prefix: "pyrvaloper", bytes: validator }),
        }),
      );
      const { sequence } = chain.account(from);
      const signed = { messages, signers: [from], sequences: [sequence], gas: 4_000_000n };
      return own.length === 0 ? [] : [chain.tx(signed)];
    });
    const { txResults } = this.staked.block({ txs });
    for (const { code, log } of txResults) assert.equal(code, 0, log);
    const left = new Accounting(chain).unpaid();
    assert.ok(left < 10n ** 9n, `${left} of the rewards are left over`);
  }

  #send(actions: readonly Action[]): readonly { message: AnyMessage; tx: Uint8Array }[] {
    const { chain } = this.staked;
    const sequences = new Map<Person, bigint>();
    return actions.flatMap((action) => {
      const message = messageOf(action, this.#accounting);
      const from = actors[action.who];
      if (message === undefined || from === undefined) return [];
      const sending = sendingOf(action, { from, message });
      const next = (signer: Person): bigint => {
        const sequence = sequences.get(signer) ?? chain.account(signer).sequence;
        sequences.set(signer, sequence + 1n);
        return sequence;
      };
      const parts = { ...sending, sequences: sending.signers.map(next) };
      return [{ message, tx: chain.tx({ ...parts, gas: 1_000_000n }) }];
    });
  }

  #fault({ fault }: Step): readonly Misbehavior[] {
    if (fault === undefined) return [];
    const { past } = this.staked;
    const at = past.length - fault.ago;
    const seen = past[at];
    const keys = [fault.name, ...rotatedKeys(fault.name)].map(keyAddress);
    const address = keys.find((key) => seen?.powers.has(hexFromBytes(key)) === true);
    if (address === undefined) return [];
    const power = seen?.powers.get(hexFromBytes(address));
    if (seen === undefined || power === undefined) return [];
    return [
      {
        kind: "duplicate-vote",
        validator: { address, power: createPower(power) },
        height: createHeight(BigInt(at + 1)),
        time: seen.time,
        powerTotal: createPower(sum([...seen.powers.values()])),
      },
    ];
  }

  #count(name: string): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
  }

  #hear(message: AnyMessage, result: TxResult | undefined): void {
    if (result?.code === 0) this.#count(message.typeUrl.replace(/^.*\./, ""));
    for (const event of result?.events.filter(({ type }) => type === "rotate_cons_pubkey") ?? []) {
      const former = valueOf(event, "old_consensus_address");
      this.#formerKeys.set(valueOf(event, "new_consensus_address"), former);
    }
    if (result?.code !== 0 || message.typeUrl !== MsgVoteWeighted.typeUrl) return;
    const { proposalId, voter, options } = MsgVoteWeighted.decode(message.value);
    const votes = this.#votes.get(proposalId) ?? new Map<string, Options>();
    const person = actors.find(({ address }) => address === voter);
    votes.set(hexFromBytes(person?.bytes ?? new Uint8Array(0)), options);
    this.#votes.set(proposalId, votes);
  }

  /** A double signer is slashed once, and a validator jailed for downtime was not jailed before. */
  #checkFaults({ events }: FinalizeBlockResponse, before: Accounting): void {
    for (const event of events.filter(({ type }) => type === "slash")) {
      checkSlash(event, before);
      const key = this.#firstKeyOf(valueOf(event, "address"));
      if (valueOf(event, "reason") === "double_sign") {
        assert.ok(!this.#fallen.has(key), `${key} paid twice`);
        this.#fallen.add(key);
        this.#count("double signs");
      } else {
        this.#count("absences");
      }
    }
  }

  #firstKeyOf(key: string): string {
    const former = this.#formerKeys.get(key);
    return former === undefined ? key : this.#firstKeyOf(former);
  }

  #checkTallies({ before, after }: Change): void {
    for (const proposal of after.proposals) {
      const was = before.proposals.find(({ id }) => id === proposal.id);
      const isOpen = proposal.status === 2;
      const isEnded = proposal.status > 2 && (was?.status ?? 0) < 3;
      if (!isOpen && !isEnded) continue;
      const votes = this.#votes.get(proposal.id) ?? new Map<string, Options>();
      checkTally(isOpen ? this.#tally(proposal.id) : proposal.finalTallyResult, { after, votes });
      if (isEnded) this.#count(endings[proposal.status] ?? "");
    }
  }

  #tally(proposalId: bigint): QueryTallyResultResponse["tally"] & object {
    const data = QueryTallyResultRequest.encode({ proposalId }).finish();
    const value = this.staked.chain.value("/cosmos.gov.v1.Query/TallyResult", data);
    return defined(QueryTallyResultResponse.decode(value).tally, "there is a tally");
  }
}

const endings: Readonly<Record<number, string>> = { 3: "passed", 4: "rejected", 5: "failed" };
