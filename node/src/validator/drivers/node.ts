/**
 * One validator: the machines of `chain`, their drivers, and the stores, joined. It knows the world
 * by its ports alone; `node/commands` and the simulator make them and hand them in.
 */
import type { Application } from "@pyralog/chain/abci";
import { Tendermint, type TendermintOptions } from "@pyralog/chain/consensus";
import type { Crypto } from "@pyralog/chain/crypto";
import { Gossip } from "@pyralog/chain/gossip";
import type { MempoolLimits } from "@pyralog/chain/mempool";
import { nextHeight } from "@pyralog/chain/replica";
import { BlockSync } from "@pyralog/chain/sync";
import { validatorAddress, type GenesisDocument, type PublicKey } from "@pyralog/chain/types";
import type {
  Clock,
  Disk,
  Log,
  Metrics,
  PeerId,
  ProofChecker,
  Table,
  Timers,
  Wire,
  WireHandler,
} from "#ports";
import type { BlockStore, EventIndex, StateStore, Wal } from "#validator/stores";
import { Signer, type SharedRecord, type SignHold, type SignStore } from "#validator/signer";
import type { BlockExecutor } from "./block-executor.ts";
import { ConsensusDriver, type ConsensusListener, type Followed } from "./consensus-driver.ts";
import type { EvidenceDriver } from "./evidence-driver.ts";
import { EvidenceRelayDriver } from "./evidence-relay-driver.ts";
import type { NodeEvents } from "./events.ts";
import { GossipDriver } from "./gossip-driver.ts";
import type { MempoolDriver } from "./mempool-driver.ts";
import { OwnVotes } from "./own-votes.ts";
import { Proposer } from "./proposer.ts";
import { SyncDriver } from "./sync-driver.ts";
import type { WriteBehind } from "./write-behind.ts";

export interface NodePorts {
  readonly disk: Disk;
  /** Blocks, states and evidence. */
  readonly chainTable: Table;
  readonly applicationTable: Table;
  readonly indexTable: Table;
  /** Set by `withWriteBehind`, with the tables. */
  readonly writeBehind?: WriteBehind;
  readonly wire: Wire;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  readonly metrics: Metrics;
  /** Without one, no transaction with a proof is let in. */
  readonly proofs?: ProofChecker | undefined;
}

export interface NodeOptions {
  readonly ports: NodePorts;
  readonly genesis: GenesisDocument;
  readonly application: Application;
  readonly crypto: Crypto;
  /** The validator's ed25519 seed. */
  readonly secretKey: Uint8Array;
  /** With failover: the record that the cluster's members share. Start it after the node. */
  readonly sharedRecord?: SharedRecord | undefined;
  /** For a simulated equivocator: it signs on although another machine uses its key. */
  readonly ignoresOwnVotes?: boolean;
  readonly timeouts: NonNullable<TendermintOptions["timeouts"]>;
  readonly mempool: Partial<MempoolLimits>;
  /** Blocks kept below the newest; zero keeps all. */
  readonly blocksKept: number;
  /** A log's segment of this size is followed by a new one. */
  readonly walSegmentBytes?: number;
  /** Called once, with what stops the node for good. */
  readonly failed: (error: unknown) => void;
}

export interface Stores {
  readonly blockStore: BlockStore;
  readonly stateStore: StateStore;
  readonly index: EventIndex;
  readonly wal: Wal;
  readonly signStore: SignStore;
  readonly signHold: SignHold;
}

/** What is opened and recovered before the machines of consensus are joined. */
interface Opened {
  readonly options: NodeOptions;
  readonly stores: Stores;
  readonly events: NodeEvents;
  readonly mempool: MempoolDriver;
  readonly evidence: EvidenceDriver;
  readonly executor: BlockExecutor;
}

export class Node {
  readonly events: NodeEvents;
  readonly blockStore: BlockStore;
  readonly stateStore: StateStore;
  readonly index: EventIndex;
  readonly executor: BlockExecutor;
  readonly evidence: EvidenceDriver;
  readonly mempool: MempoolDriver;
  readonly consensus: ConsensusDriver;
  readonly gossip: GossipDriver;
  readonly sync: SyncDriver;
  readonly evidenceRelay: EvidenceRelayDriver;
  readonly signer: Signer;
  readonly publicKey: PublicKey;
  readonly #ownVotes: OwnVotes | undefined;
  readonly #ports: NodePorts;
  readonly #stores: Stores;

  constructor({ options, stores, events, mempool, evidence, executor }: Opened) {
    this.#ports = options.ports;
    this.#stores = stores;
    this.events = events;
    this.blockStore = stores.blockStore;
    this.stateStore = stores.stateStore;
    this.index = stores.index;
    this.executor = executor;
    this.evidence = evidence;
    this.mempool = mempool;
    const { crypto, secretKey, genesis, failed } = options;
    const { chainId } = genesis;
    this.publicKey = { type: "ed25519", bytes: crypto.ed25519PublicKey(secretKey) };
    const address = validatorAddress(this.publicKey);
    const { application } = options;
    const world = { ...options.ports, failed, drop: dropper(options.ports) };
    const { publicKey } = this;
    const signer = createSigner({ options, stores }, () => this.consensus.tookOver());
    const watched = { signer, publicKey, chainId, crypto };
    this.signer = signer;
    this.#ownVotes = options.ignoresOwnVotes === true ? undefined : new OwnVotes(watched);
    this.consensus = new ConsensusDriver({
      ...world,
      engine: new Tendermint({ chainId, crypto, self: address, timeouts: options.timeouts }),
      wal: stores.wal,
      signer,
      proposer: new Proposer({ ...world, application, executor, mempool, evidence, address }),
      executor,
      listener: this.#listener(),
    });
    this.gossip = new GossipDriver({
      ...world,
      gossip: new Gossip({ state: () => this.consensus.roundState }),
      deliver: (input) => this.consensus.receive(input),
    });
    this.sync = new SyncDriver({
      ...world,
      sync: new BlockSync(),
      blockStore: this.blockStore,
      candidate: ({ peer, block, commit }) =>
        this.consensus.receive({ kind: "commit-received", from: peer, block, commit }),
    });
    this.evidenceRelay = new EvidenceRelayDriver({
      ...world,
      evidence,
      heightOf: (peer) => this.gossip.heightOf(peer),
    });
  }

  /** Goes on where the disk stands, then meets the peers. */
  async start(): Promise<void> {
    await this.#ownVotes?.recall(this.blockStore, this.executor.lastSeenCommit);
    await this.consensus.start();
    await this.#ports.wire.start(this.#handler());
  }

  /** Ends what is under way and closes the logs; the ports stay open. */
  async stop(): Promise<void> {
    await this.#ports.wire.stop();
    this.gossip.stop();
    await this.mempool.stop();
    await this.sync.stop();
    await this.evidenceRelay.stop();
    await this.consensus.stop();
    await this.#stores.wal.close();
    await this.signer.close();
    await this.#stores.signStore.close();
  }

  #listener(): ConsensusListener {
    return {
      heightStarted: (height) => {
        this.sync.step({ kind: "height-started", height, base: this.blockStore.base });
      },
      followed: (effect) => {
        this.#ownVotes?.followed(effect);
        this.gossip.step(effect);
        this.#publish(effect);
      },
      timedOut: (timeout) => this.events.publish(timeout),
      equivocated: (pair) => {
        this.evidence.report(pair);
        this.events.publish({ kind: "equivocation", ...pair });
      },
      punish: (peer, reason) => {
        if (reason === "COMMIT_INVALID") {
          this.sync.step({ kind: "refused", height: nextHeight(this.executor.state), peer });
        }
        dropper(this.#ports)(peer, reason);
      },
    };
  }

  #publish(effect: Followed): void {
    const state = this.consensus.roundState;
    if (effect.kind === "step-changed" && state !== undefined) {
      this.events.publish({ kind: "step", state });
    }
    if (effect.kind === "gained" && effect.gain.kind !== "part") this.events.publish(effect.gain);
  }

  #handler(): WireHandler {
    const byChannel = {
      consensus: this.gossip,
      transactions: this.mempool,
      sync: this.sync,
      evidence: this.evidenceRelay,
    };
    const drivers = [this.mempool, this.sync, this.gossip, this.evidenceRelay];
    return {
      connected: (peer) => {
        this.consensus.peerConnected(peer);
        for (const driver of drivers) driver.step({ kind: "peer-connected", peer });
      },
      disconnected: (peer) => {
        for (const driver of drivers) driver.step({ kind: "peer-disconnected", peer });
      },
      received: ({ peer, channel, bytes }) => {
        byChannel[channel].step({ kind: "received", peer, bytes });
      },
    };
  }
}

function createSigner(opened: Pick<Opened, "options" | "stores">, tookOver: () => void): Signer {
  const { options } = opened;
  const { signStore: store, signHold } = opened.stores;
  const { ports, sharedRecord: shared, genesis } = options;
  const { chainId } = genesis;
  return new Signer({ ...options, ...ports, store, shared, signHold, chainId, tookOver });
}

/** How every driver gets rid of a peer that lied. */
export function dropper({ wire, log }: NodePorts): (peer: PeerId, reason: string) => void {
  return (peer, reason) => {
    log.write("warn", "dropping a peer", { peer, reason });
    wire.ban(peer, reason);
  };
}
