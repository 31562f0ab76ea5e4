/** The registry in the genesis document: a list of keys, each with its status. */
import { base64FromBytes, type Work } from "@pyralog/chain/base";
import {
  exportList,
  TxError,
  type Context,
  type GenesisNode,
  type QueryContext,
  type Store,
} from "@pyralog/chain/execution";
import type { JsonObject } from "@pyralog/chain/types";
import { registeredKeyWire, type RegisteredKey } from "#key-wires";
import { checkKey, checkKeyFields, type KeyRules } from "./check-key.ts";
import { startCountdown } from "./countdown.ts";
import { defaultParams, rangeMissed, readParams, writeParams } from "./params.ts";
import {
  activeKeyId,
  findKey,
  findPending,
  hasCircuit,
  writeActive,
  writeKey,
  writePending,
} from "./registry.ts";
import { keysPrefix } from "./state-keys.ts";

const statuses = ["active", "pending", "replaced", "revoked"];

interface Section {
  readonly node: GenesisNode;
  readonly rules: KeyRules;
}

export function initGenesis(context: Context, { node: genesis, rules }: Section): void {
  const { chain } = context.block;
  const delay = genesis.at("params").at("activation_seconds");
  const params = { activationSeconds: delay.whole(defaultParams(chain).activationSeconds) };
  const range = rangeMissed(params, chain);
  if (range !== undefined) delay.refuse(`write ${range}`);
  writeParams(context.store, params);
  for (const node of genesis.at("keys").items()) addKey(context, { node, rules });
}

function addKey(context: Context, { node, rules }: Section): void {
  const { store, block } = context;
  const status = node.at("status").text("active");
  if (!statuses.includes(status)) node.at("status").refuse(`write one of ${statuses.join(", ")}`);
  const checked = keyFrom(context, { node, rules });
  const { id, key } = checked;
  const { circuit } = key;
  if (findKey(store, id) !== undefined) node.refuse("write each key once");
  writeKey(store, { ...checked, revoked: status === "revoked" });
  if (!hasCircuit(store, circuit)) writeActive(store, { circuit, active: "" });
  if (status === "active") {
    if (activeKeyId(store, circuit) !== undefined) node.refuse(`write one active ${circuit} key`);
    writeActive(store, { circuit, active: id });
  }
  if (status === "pending") {
    if (findPending(store, circuit) !== undefined) node.refuse(`write one pending ${circuit} key`);
    const whole = startCountdown({ now: block.time, seconds: readParams(store).activationSeconds });
    const left = node.at("nanoseconds_left").whole(whole.left);
    writePending(store, { circuit, id, countdown: { ...whole, left } });
  }
}

function keyFrom(context: Context, { node, rules }: Section): RegisteredKey {
  const key = {
    circuit: node.at("circuit").text(),
    system: node.at("system").text("groth16"),
    verificationKey: node.at("verification_key").bytes(),
    provingKeyHash: node.at("proving_key_hash").text(),
    provingKeyUrl: node.at("proving_key_url").text(""),
  };
  try {
    return checkKey(context, { key: checkKeyFields(key), rules });
  } catch (error) {
    if (!(error instanceof TxError)) throw error;
    return node.refuse(error.message);
  }
}

/** @yields a pause */
export function* exportGenesis({ store }: QueryContext): Work<JsonObject> {
  return {
    params: { activation_seconds: readParams(store).activationSeconds.toString() },
    keys: yield* exportList(store, {
      prefix: keysPrefix,
      take: (_, value) => keyToJson(store, registeredKeyWire.decode(value)),
    }),
  };
}

function keyToJson(store: Store, { id, key, revoked }: RegisteredKey): JsonObject {
  const fields = {
    circuit: key.circuit,
    system: key.system,
    verification_key: base64FromBytes(key.verificationKey),
    proving_key_hash: key.provingKeyHash,
    proving_key_url: key.provingKeyUrl,
  };
  const pending = findPending(store, key.circuit);
  if (pending?.id === id) {
    return { ...fields, status: "pending", nanoseconds_left: pending.countdown.left.toString() };
  }
  if (activeKeyId(store, key.circuit) === id) return { ...fields, status: "active" };
  return { ...fields, status: revoked ? "revoked" : "replaced" };
}
