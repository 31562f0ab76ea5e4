/** A genesis transaction: a registration that its operator signed for one chain id. */
import { base64FromBytes, emptyBytes } from "@pyralog/chain/base";
import { signDocWire, txBodyWire } from "@pyralog/chain/codec";
import { keccak256 } from "@pyralog/chain/crypto";
import {
  coinToMessage,
  decimalFromGenesis,
  decimalToText,
  type Addresses,
  type GenesisNode,
} from "@pyralog/chain/execution";
import type { JsonObject } from "@pyralog/chain/types";
import { registrationMessages, type Registration } from "./registration.ts";

export interface GenTx extends Registration {
  readonly chainId: string;
  /** Where the operator's node listens for peers: `NODE_ID@HOST:PORT`. */
  readonly peer: string;
  /** The operator's ethsecp256k1 key, compressed. */
  readonly operatorKey: Uint8Array;
  readonly signature: Uint8Array;
}

/**
 * What the operator signs: a SIGN_MODE_DIRECT document with the peer as its memo. It has no auth
 * info, so the signature is not valid for any transaction of a running chain.
 */
export function genTxDigest(genTx: Omit<GenTx, "signature">, addresses: Addresses): Uint8Array {
  const messages = registrationMessages(genTx, addresses);
  const bodyBytes = txBodyWire.encode({ ...txBodyWire.empty(), messages, memo: genTx.peer });
  const { chainId } = genTx;
  return keccak256(
    signDocWire.encode({ bodyBytes, authInfoBytes: emptyBytes, chainId, accountNumber: 0n }),
  );
}

export function genTxToJson(genTx: GenTx, addresses: Addresses): JsonObject {
  const { name, website, details, peer, commission, workNonce = 0n } = genTx;
  return {
    chain_id: genTx.chainId,
    operator: addresses.text(genTx.operator),
    name,
    website,
    details,
    peer,
    stake: { ...coinToMessage(genTx.stake) },
    consensus_key: base64FromBytes(genTx.consensusKey),
    commission_rate: decimalToText(commission.rate),
    commission_max_rate: decimalToText(commission.maxRate),
    commission_max_change_rate: decimalToText(commission.maxChangeRate),
    agent: addresses.text(genTx.agent),
    agent_key: base64FromBytes(genTx.agentKey),
    agent_funds: genTx.agentFunds.toString(),
    ...(workNonce === 0n ? {} : { work_nonce: workNonce.toString() }),
    operator_key: base64FromBytes(genTx.operatorKey),
    signature: base64FromBytes(genTx.signature),
  };
}

/** Does not verify the signature. @throws GenesisError */
export function genTxFromJson(node: GenesisNode, addresses: Addresses): GenTx {
  const rate = (name: string): string => decimalFromGenesis(node.at(name), 0n).toString();
  const stake = node.at("stake");
  const genTx = {
    chainId: node.at("chain_id").text(),
    operator: addresses.fromGenesis(node.at("operator")),
    name: node.at("name").text(),
    website: node.at("website").text(),
    details: node.at("details").text(),
    peer: node.at("peer").text(),
    stake: { denom: stake.at("denom").denom(), amount: stake.at("amount").amount() },
    consensusKey: node.at("consensus_key").bytes(),
    commission: {
      rate: rate("commission_rate"),
      maxRate: rate("commission_max_rate"),
      maxChangeRate: rate("commission_max_change_rate"),
    },
    agent: addresses.fromGenesis(node.at("agent")),
    agentKey: node.at("agent_key").bytes(),
    agentFunds: node.at("agent_funds").amount(),
    workNonce: node.at("work_nonce").whole(0n),
    operatorKey: node.at("operator_key").bytes(),
    signature: node.at("signature").bytes(),
  };
  const known = genTxToJson(genTx, addresses);
  for (const name of node.names()) {
    if (!Object.hasOwn(known, name)) node.at(name).refuse("remove it: a gentx has no such field");
  }
  return genTx;
}
