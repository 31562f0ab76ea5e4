/**
 * The chain's real application as coordinator, without consensus. Proofs are stand-ins; parts and
 * notes are really encrypted.
 */
import {
  base64FromBytes,
  bytesFromText,
  defined,
  emptyBytes,
  finish,
  hexFromBytes,
} from "@pyralog/chain/base";
import type { Any } from "@pyralog/chain/codec";
import { sha256, type Crypto } from "@pyralog/chain/crypto";
import { VersionedState } from "@pyralog/chain/merkle";
import { acrossWires, readHeightEvents, type HeightEvents } from "@pyralog/chain/modules";
import {
  createAddress,
  createHeight,
  createTime,
  type GenesisDocument,
  type Time,
} from "@pyralog/chain/types";
import type { NoteCipher } from "@pyralog/circuits/notes";
import type { PreparedPart } from "@pyralog/node/cluster/machine";
import { PartOpener, type HeightsRead } from "@pyralog/node/federation/cross-cluster";
import { createApplication, exportGenesis } from "@pyralog/node/validator/app";
import { signTx } from "@pyralog/sdk/client";
import { violation } from "#checkers";
import { accountOf } from "../../node-contents.ts";
import { StandInProofs } from "../../shielded/index.ts";
import { createSimCrypto } from "../../sim-crypto.ts";
import {
  simAccount,
  simAccounts,
  simChainId,
  simDenom,
  simGasPrice,
  simGenesis,
  simOperators,
  type SimAccount,
  type SimOperator,
} from "../../sim-genesis.ts";
import type { Coordinator } from "./joined-clusters.ts";
import { readFrom } from "./sim-chain.ts";

interface Registered {
  readonly operator: SimOperator;
  readonly agent: SimAccount;
  readonly encryptionKey: Uint8Array;
  readonly opener: PartOpener;
}

export interface Sending {
  readonly by: SimAccount;
  readonly message: Any;
  readonly gasLimit: bigint;
  /** Called if it succeeds, with the id of the cross-cluster transaction that it began, if any. */
  readonly done?: (id: bigint | undefined) => void;
}

const gasOfVotes = 5_000_000n;
const noCommit = { round: 0, votes: [] };

export class RealChain implements Coordinator {
  readonly outcomes = new Map<bigint, boolean>();
  readonly proofs: StandInProofs = new StandInProofs();
  readonly crypto: Crypto = createSimCrypto();
  readonly accounts: readonly SimAccount[];
  readonly registered: readonly Registered[];
  readonly #validators: GenesisDocument["validators"];
  readonly #heights: HeightEvents[] = [];
  readonly #waiting = new Set<bigint>();
  readonly #votes = new Map<number, acrossWires.AnswerMessage[]>();
  #sendings: Sending[] = [];
  #node: ChainNode;

  constructor(size: {
    readonly clusters: number;
    readonly accounts: number;
    readonly loadCipher: () => Promise<NoteCipher>;
  }) {
    const { crypto } = this;
    const { loadCipher } = size;
    const operators = simOperators(size.clusters, crypto);
    this.accounts = simAccounts(size.accounts, crypto);
    this.registered = operators.map((operator) => {
      const secretKey = sha256(operator.secretKey);
      const place = { crypto, chainId: simChainId, cluster: operator.bytes };
      return {
        operator,
        agent: simAccount(`agent of ${operator.address}`, crypto),
        encryptionKey: crypto.x25519PublicKey(secretKey),
        opener: new PartOpener({ ...place, encryptionKeys: [secretKey], loadCipher }),
      };
    });
    const accounts = [...this.accounts, ...this.registered.map(({ agent }) => agent)];
    const stakes = { operators, weak: [] };
    const genesis = simGenesis({ nodes: size.clusters, accounts, crypto, timeNs: 1n, stakes });
    const clusters = this.registered.map(({ operator, agent, encryptionKey }, index) => ({
      name: `c${index}`,
      operator: operator.validator,
      agent: agent.address,
      encryption_key: base64FromBytes(encryptionKey),
    }));
    const appState = JSON.stringify({ ...JSON.parse(genesis.appState), membership: { clusters } });
    this.#validators = genesis.validators;
    this.#node = startNode({ ...genesis, appState }, crypto);
  }

  get application(): ChainNode["application"] {
    return this.#node.application;
  }

  get height(): bigint {
    return BigInt(this.#heights.length);
  }

  get waitingCount(): number {
    return this.#waiting.size + this.#sendings.length;
  }

  participantOf(cluster: number): ReturnType<Coordinator["participantOf"]> {
    const { operator, opener } = defined(this.registered[cluster], "each cluster is registered");
    return { cluster: operator.bytes, open: (part) => opener.open(part) };
  }

  send(sending: Sending): void {
    this.#sendings.push(sending);
  }

  answer(cluster: number, parts: readonly PreparedPart[]): void {
    const votes = parts.map(({ part: { id }, isYes, reason }) => ({
      id,
      isYes,
      reason,
      sealedReads: emptyBytes,
    }));
    this.#votes.set(cluster, [...(this.#votes.get(cluster) ?? []), ...votes]);
  }

  read(from: bigint): HeightsRead {
    return readFrom(this.#heights, from);
  }

  /** Exports the state and restarts from that genesis, and then produces a block. */
  restore(): void {
    const left = { state: this.#node.state.latest(), time: timeOf(this.height) };
    const genesis = finish(exportGenesis({ ...left, validators: this.#validators }));
    this.#node = startNode(genesis, this.crypto);
    // Queries need a first block.
    this.#produce(new Map());
  }

  /** An account sends one transaction in a block; its others are dropped. */
  decide(): void {
    const sendings = [...this.#takeVotes(), ...this.#sendings];
    this.#sendings = [];
    const bySigner = new Map(sendings.map((sending) => [sending.by.address, sending]));
    this.#produce(new Map([...bySigner.values()].map((one) => [this.#signed(one), one])));
  }

  #takeVotes(): readonly Sending[] {
    const { answersWire } = acrossWires;
    return this.registered.flatMap(({ operator, agent: by }, cluster) => {
      const answers = this.#votes.get(cluster) ?? [];
      this.#votes.delete(cluster);
      if (answers.length === 0) return [];
      const value = answersWire.encode({
        agent: by.address,
        operator: operator.validator,
        answers,
      });
      return [{ by, message: { typeUrl: `/${answersWire.name}`, value }, gasLimit: gasOfVotes }];
    });
  }

  #signed({ by, message, gasLimit }: Sending): Uint8Array {
    const { application, crypto } = this;
    const { sequence, accountNumber } = accountOf(application, by.address);
    const fee = [{ denom: simDenom, amount: gasLimit * simGasPrice }];
    const tx = signTx(
      { messages: [message], memo: "", fee, gasLimit, sequence, publicKey: by.publicKey },
      { secretKey: by.secretKey, chainId: simChainId, accountNumber, crypto },
    );
    const { owed = [] } = application.checkTx({ tx, kind: "trial" });
    application.settle(owed.map((proof) => ({ id: proof.id, isValid: this.proofs.holds(proof) })));
    return tx;
  }

  #produce(offered: ReadonlyMap<Uint8Array, Sending>): void {
    const { application } = this;
    const height = createHeight(this.height + 1n);
    const block = {
      misbehavior: [],
      height,
      time: timeOf(height),
      nextValidatorsHash: new Uint8Array(32),
      proposerAddress: createAddress(new Uint8Array(20)),
      hash: sha256(bytesFromText(`block ${height}`)),
    };
    const offer = { txs: [...offered.keys()], txBytesMax: 1_000_000n, localLastCommit: noCommit };
    const { txs, poisonous } = finish(application.prepareProposal({ ...block, ...offer }));
    const decided = finish(
      application.finalizeBlock({ ...block, txs, decidedLastCommit: noCommit }),
    );
    const { txResults: results, events, loud = [] } = decided;
    if (poisonous.length + loud.length > 0) {
      throw violation("SUPPLY", { what: "execution fails", height, loud: JSON.stringify(loud) });
    }
    this.#node.commit();
    for (const [at, tx] of txs.entries()) {
      const result = defined(results[at], "each transaction has a result");
      const own = readHeightEvents({ height, txs: [tx], results: [result], events: [] });
      if (result.code === 0) offered.get(tx)?.done?.(own.submitted[0]?.id);
    }
    this.#note(readHeightEvents({ height, txs, results, events }));
  }

  #note(events: HeightEvents): void {
    this.#heights.push(events);
    for (const { id } of events.submitted) this.#waiting.add(id);
    for (const { id, isCommitted } of events.decided) {
      this.#waiting.delete(id);
      this.outcomes.set(id, isCommitted);
    }
  }
}

function timeOf(height: bigint): Time {
  return createTime(1_000_000_000n * (height + 1n));
}

interface ChainNode {
  readonly application: ReturnType<typeof createApplication>;
  readonly state: VersionedState;
  commit(): void;
}

function startNode(genesis: GenesisDocument, crypto: Crypto): ChainNode {
  const table = new Map<string, Uint8Array | undefined>();
  const values = { get: (key: Uint8Array): Uint8Array | undefined => table.get(hexFromBytes(key)) };
  const state = new VersionedState({ versionsMax: 2, cacheBytesMax: 1_000_000, values });
  const application = createApplication({ state, crypto, node: { invariants: true } });
  const { genesisTime: time, appState, ...rest } = genesis;
  finish(application.initChain({ ...rest, time, appStateBytes: bytesFromText(appState) }));
  return {
    application,
    state,
    commit() {
      for (const { key, value } of application.commit().batch) table.set(hexFromBytes(key), value);
      application.committed();
    },
  };
}
