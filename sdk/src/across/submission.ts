/** Builds a cross-cluster transaction's message, with each part encrypted to its cluster. */
import { defined } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { bytesFromBech32, type Crypto } from "@pyralog/chain/crypto";
import { acrossWires, sealPart } from "@pyralog/chain/modules";
import { createAddress } from "@pyralog/chain/types";
import type { membershipWires } from "@pyralog/governance/membership";
import { fetchClusters, type Chain, type Coin } from "#client";
import { usage, type CallContext } from "#context";
import { randomBytes } from "#platform";
import { findOperator } from "#tx";

interface PartAsked {
  /** The cluster's registered name or operator address. */
  readonly cluster: string;
  readonly txn: etcd.TxnRequest;
}

export interface Asked {
  readonly chain: Chain;
  readonly sender: Uint8Array;
  readonly parts: readonly PartAsked[];
  readonly payments: readonly { readonly to: string; readonly amount: readonly Coin[] }[];
  /** Blocks that the clusters have to vote. */
  readonly heights: bigint;
  /** The public key to which read values are encrypted; empty if none are wanted. */
  readonly replyKey: Uint8Array;
  /** Shows a shielded payment to one of the parts' clusters. */
  readonly disclosed?: { readonly cluster: string; readonly disclosure: acrossWires.Disclosure };
  readonly crypto: Crypto;
}

export interface Submission {
  readonly message: acrossWires.MsgSubmit;
  /** In the order of the parts. */
  readonly clusters: readonly membershipWires.Cluster[];
  /** The one that `disclosed` names. */
  readonly paid: membershipWires.Cluster | undefined;
}

/** @throws CommandError `USAGE` naming the cluster that cannot take part */
export async function createSubmission(context: CallContext, asked: Asked): Promise<Submission> {
  const { chain, sender, parts, payments, heights, disclosed } = asked;
  const entries = await fetchClusters(context.rpc);
  const named = (text: string): membershipWires.Cluster =>
    findOperator(context, { noun: "cluster", text, entries, chain });
  const clusters = parts.map(({ cluster }) => withAgent(named(cluster)));
  if (new Set(clusters).size < clusters.length) throw usage("name each cluster once");
  const paid = disclosed && named(disclosed.cluster);
  if (paid !== undefined && !clusters.includes(paid)) {
    throw usage(`the payment is for ${paid.name}, which has no part in the transaction`);
  }
  const message = {
    sender: context.spelled(sender, chain.prefix).address,
    parts: clusters.map((cluster, index) => {
      const { txn } = defined(parts[index], "each cluster has a part");
      const disclosure = cluster === paid ? disclosed?.disclosure : undefined;
      const part = { txn, replyKey: asked.replyKey, disclosure };
      return { cluster: cluster.operator, sealed: seal(part, { ...asked, cluster }) };
    }),
    payments: payments.map(({ to, amount }) => ({ to, amount: amount.map(coinToWire) })),
    deadline: chain.height + heights,
  };
  return { message, clusters, paid };
}

function withAgent(cluster: membershipWires.Cluster): membershipWires.Cluster {
  if (cluster.agent !== "") return cluster;
  throw usage(
    `${cluster.name} takes no part in transactions across clusters: its operator has named no ` +
      "agent (`pyralog cluster agent`)",
  );
}

function seal(
  part: acrossWires.PartPlain,
  to: Asked & { readonly cluster: membershipWires.Cluster },
): Uint8Array {
  const { cluster, crypto, chain, sender } = to;
  return sealPart(part, {
    crypto,
    publicKey: cluster.encryptionKey,
    entropy: randomBytes(32),
    chainId: chain.chainId,
    sender: createAddress(sender),
    cluster: createAddress(bytesFromBech32(cluster.operator).bytes),
  });
}

function coinToWire({ denom, amount }: Coin): { readonly denom: string; readonly amount: string } {
  return { denom, amount: amount.toString() };
}

export function anyFromSubmission({ message }: Submission): {
  readonly typeUrl: string;
  readonly value: Uint8Array;
} {
  const { submitWire } = acrossWires;
  return { typeUrl: `/${submitWire.name}`, value: submitWire.encode(message) };
}
