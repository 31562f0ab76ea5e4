/** Public keys of accounts in the genesis document, in the form of the SDK's JSON. */
import { base64FromBytes } from "#base";
import { keyWire, legacyAminoPubKeyWire, type Any } from "#codec";
import type { JsonObject } from "#types";
import { accountKeyFromAny, accountKeyToAny, type AccountKey } from "../tx/account-key.ts";
import type { GenesisNode } from "./genesis-node.ts";
import { limits } from "../limits.ts";
import { TxError } from "../module/refusals.ts";

const multisigTypeUrl = "/cosmos.crypto.multisig.LegacyAminoPubKey";
const thresholdMax = 2n ** 32n - 1n;

/** `{"@type": "/cosmos.crypto.secp256k1.PubKey", "key": …}`, or several of them and a threshold. */
export function accountKeyFromGenesis(node: GenesisNode): AccountKey {
  const any = anyFrom(node, 0);
  try {
    return accountKeyFromAny(any);
  } catch (error) {
    if (!(error instanceof TxError)) throw error;
    return node.refuse(`write a public key of a known type (${error.message})`);
  }
}

function anyFrom(node: GenesisNode, depth: number): Any {
  const typeUrl = node.at("@type").text();
  if (typeUrl !== multisigTypeUrl) {
    return { typeUrl, value: keyWire.encode({ key: node.at("key").bytes() }) };
  }
  if (depth >= limits.multisigDepthMax) node.refuse("write fewer keys inside of one another");
  const threshold = node.at("threshold").whole(0n);
  if (threshold > thresholdMax) node.at("threshold").refuse("write how many have to sign");
  const publicKeys = Array.from(node.at("public_keys").items(), (key) => anyFrom(key, depth + 1));
  const value = legacyAminoPubKeyWire.encode({ threshold: Number(threshold), publicKeys });
  return { typeUrl, value };
}

export function accountKeyToGenesis(key: AccountKey): JsonObject {
  if (key.kind !== "multisig") {
    return { "@type": accountKeyToAny(key).typeUrl, key: base64FromBytes(key.bytes) };
  }
  const { threshold, keys } = key;
  return { "@type": multisigTypeUrl, threshold, public_keys: keys.map(accountKeyToGenesis) };
}
