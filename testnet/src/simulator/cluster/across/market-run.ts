/**
 * One seed of clusters that sell keys for shielded payments, on the chain's real application. After
 * the faults, clusters are restored from old backups while purchases go on. Throughout, the chain
 * is exported and restarted from its genesis.
 */
import { bytesFromText, createPrng, defined, type Prng } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import { bytesFromAddress, type NoteCipher, type ShieldedAddress } from "@pyralog/circuits/notes";
import { loadNoteCipher } from "@pyralog/node/io";
import { violation } from "#checkers";
import { NoteWallet } from "../../shielded/index.ts";
import { simChainId } from "../../sim-genesis.ts";
import { drawFrom } from "../draw-from.ts";
import { restoreOn } from "../play-restore.ts";
import type { SimCluster } from "../sim-cluster.ts";
import type { AcrossSeedOptions } from "./across-options.ts";
import { Buyer, ordersPrefix, price, receiptsPrefix } from "./buyer.ts";
import { checkSame } from "./check-across.ts";
import { checkMarket } from "./check-market.ts";
import { healMsMax, JoinedClusters, membersOf, type Worker } from "./joined-clusters.ts";
import { RealChain } from "./real-chain.ts";

const exportEveryMsMax = 12_000;
const restoreEveryMsMax = 4_000;

export class MarketRun {
  readonly chain: RealChain;
  readonly joined: JoinedClusters;
  readonly #prng: Prng;
  readonly #seller: NoteWallet;
  readonly #payee: ShieldedAddress;
  readonly #buyers: readonly Buyer[];

  static async create(
    options: AcrossSeedOptions,
    log?: (line: string) => void,
  ): Promise<MarketRun> {
    const run = new MarketRun({ ...options, cipher: await loadNoteCipher() }, log);
    await Promise.all(run.chain.registered.map(({ opener }) => opener.load()));
    return run;
  }

  private constructor(
    options: AcrossSeedOptions & { readonly cipher: NoteCipher },
    log?: (line: string) => void,
  ) {
    const { seed, clusters, payers, cipher } = options;
    const chain = new RealChain({ clusters, accounts: payers, loadCipher: loadNoteCipher });
    this.chain = chain;
    this.joined = new JoinedClusters({ ...options, chain }, log);
    this.#prng = createPrng(seed ^ 0x5e11);
    this.#seller = new NoteWallet({ proofs: chain.proofs, chainId: simChainId, seed: 0 });
    const encryptionKey = cipher.publicKeyOf(sha256(bytesFromText("seller")));
    this.#payee = { owner: this.#seller.owner, encryptionKey };
    const sleep = (ms: number): Promise<void> => this.joined.sleep(ms);
    this.#buyers = chain.accounts.map(
      (account, index) =>
        new Buyer({
          chain,
          account,
          seller: this.#payee,
          cipher,
          sleep,
          seed: seed * 1_000 + index + 1,
        }),
    );
  }

  async play(): Promise<void> {
    const { joined, chain } = this;
    const exporter = { work: (isOver: () => boolean) => this.#export(isOver) };
    await joined.run(async () => {
      await Promise.all(joined.clusters.map((cluster) => this.#grant(cluster)));
      while (chain.height === 0n) await joined.sleep(100);
      for (const buyer of this.#buyers) buyer.deposit();
      await joined.settle();
      const backups = await Promise.all(joined.clusters.map(backupOf));
      await joined.disturb([...this.#buyers, exporter]);
      await this.#restore(backups, [...this.#buyers, exporter]);
      await joined.settle();
      await this.#buyOnce();
    });
    const members = joined.clusters.map(membersOf);
    for (const all of members) checkSame(all);
    checkMarket({
      chain,
      members: members.map(([first]) => defined(first, "a cluster has a member")),
      seller: this.#seller,
      buyers: this.#buyers,
    });
  }

  #grant(cluster: SimCluster): Promise<void> {
    const asked = { payee: bytesFromAddress(this.#payee), amount: price.toString() };
    const grants = this.chain.accounts.flatMap(({ bytes: account }) => [
      { account, prefix: bytesFromText(ordersPrefix), isReadOnly: false, price: asked },
      { account, prefix: bytesFromText(receiptsPrefix), isReadOnly: false, price: undefined },
    ]);
    const requests = grants.map((grant) => ({ changeGrant: { grant, isRevoked: false } }));
    return this.joined.propose(cluster, requests);
  }

  async #export(isOver: () => boolean): Promise<void> {
    while (!isOver()) {
      await this.joined.sleep(this.#prng.below(exportEveryMsMax));
      this.chain.restore();
    }
  }

  /** Each cluster in turn loses all its disks, and goes on as one member from its backup. */
  async #restore(
    backups: readonly (readonly Uint8Array[])[],
    workers: readonly Worker[],
  ): Promise<void> {
    let isOver = false;
    const work = workers.map((one) => one.work(() => isOver));
    for (const [index, cluster] of this.joined.clusters.entries()) {
      await this.joined.sleep(this.#prng.below(restoreEveryMsMax));
      const name = defined(drawFrom(this.#prng, cluster.names), "a cluster has a member");
      cluster.isRestored = true;
      for (const other of cluster.names.filter((one) => one !== name)) cluster.retire(other);
      await restoreOn(cluster, { name, backup: defined(backups[index], "each has a backup") });
    }
    isOver = true;
    await Promise.all(work);
  }

  /** Checks that a purchase commits again, with notes that earlier aborts have freed. */
  async #buyOnce(): Promise<void> {
    const { joined, chain } = this;
    const buyer = defined(this.#buyers[0], "there is a buyer");
    const endMs = joined.world.nowMs + healMsMax;
    const before = buyer.purchases.length;
    while (!buyer.purchases.slice(before).some(({ id }) => chain.outcomes.get(id) === true)) {
      if (joined.world.nowMs > endMs) throw violation("LIVENESS", { what: "no purchase commits" });
      buyer.buyFairly();
      await joined.settle();
    }
  }
}

async function backupOf(cluster: SimCluster): Promise<readonly Uint8Array[]> {
  const backup: Uint8Array[] = [];
  const [source] = membersOf(cluster);
  for await (const piece of defined(source, "a cluster has a member").snapshot())
    backup.push(piece);
  return backup;
}
