/** An account that submits cross-cluster transactions, signed before timing starts. */
import { anyWire } from "@pyralog/chain/codec";
import { acrossWires } from "@pyralog/chain/modules";
import { bech32FromBytes } from "@pyralog/chain/crypto";
import { broadcastTx, createRpc, fetchAccount, type Rpc } from "@pyralog/sdk/client";
import { accountFromPhrase, loadCrypto } from "@pyralog/sdk/keys";
import { connect } from "../../../sdk/src/library/client.ts";
import type { AcrossRequest, Client } from "../../../sdk/src/library/types.ts";
import type { Local } from "../network/local.ts";
import { signMessage, type Sender } from "../network/senders.ts";

const gasLimit = 1_000_000n;
/**
 * The deadline in blocks: long enough for presigned transactions, and within the clusters' limit.
 */
const heights = 100;

/** The buyer submits through the first of these nodes. */
interface Place extends Pick<Local, "chainId" | "phrase"> {
  readonly nodes: readonly { readonly rpc: string }[];
}

export class Buyer {
  readonly #chainId: string;
  readonly #rpc: Rpc;
  readonly #client: Client;
  readonly #sender: Sender;
  readonly #accountNumber: bigint;
  #sequence: bigint;
  #submitted = 0;

  static async create({ chainId, nodes, phrase }: Place): Promise<Buyer> {
    const url = nodes[0]?.rpc ?? "";
    const account = await accountFromPhrase({ words: phrase, index: 0 }, await loadCrypto());
    const sender = {
      ...account,
      address: bech32FromBytes({ prefix: "pyr", bytes: account.address }),
    };
    const rpc = createRpc(url);
    const known = await fetchAccount(rpc, sender.address);
    if (known === undefined) throw new Error("the first funded account is not there");
    return new Buyer({ chainId, rpc, client: await connect(url), sender, ...known });
  }

  private constructor(parts: {
    readonly chainId: string;
    readonly rpc: Rpc;
    readonly client: Client;
    readonly sender: Sender;
    readonly accountNumber: bigint;
    readonly sequence: bigint;
  }) {
    this.#chainId = parts.chainId;
    this.#rpc = parts.rpc;
    this.#client = parts.client;
    this.#sender = parts.sender;
    this.#accountNumber = parts.accountNumber;
    this.#sequence = parts.sequence;
  }

  get address(): string {
    return this.#sender.address;
  }

  /** The id of its last transaction, provided no other account has submitted any. */
  get submitted(): number {
    return this.#submitted;
  }

  /** Signs a transaction that puts one key in each cluster, with optional payments. */
  async sign(
    clusters: readonly string[],
    { key, payments = [] }: { readonly key: string } & Pick<AcrossRequest, "payments">,
  ): Promise<Uint8Array> {
    const parts = clusters.map((cluster) => ({ cluster, steps: `put ${key} paid` }));
    const { value } = await this.#client.across({
      sender: this.address,
      parts,
      payments,
      heights,
    });
    const message = anyWire.empty();
    const { submitWire } = acrossWires;
    return signMessage(this.#sender, {
      chainId: this.#chainId,
      accountNumber: this.#accountNumber,
      sequence: this.#sequence++,
      gasLimit,
      message: {
        ...message,
        typeUrl: `/${submitWire.name}`,
        // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the type URL says so
        value: submitWire.encode(value as acrossWires.MsgSubmit),
      },
    });
  }

  async submit(tx: Uint8Array): Promise<void> {
    await broadcastTx(this.#rpc, { tx, mode: "sync" });
    this.#submitted++;
  }
}
