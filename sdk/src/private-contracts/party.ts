/** A party's secrets: its encryption key, and through it an instance's shared key. */
import { hmac } from "@noble/hashes/hmac.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { bytesFromText, fromBigEndian } from "@pyralog/chain/base";
import { fieldFromBytes, fieldOrder } from "@pyralog/circuits/notes";
import { decryptState, type PlainState } from "@pyralog/circuits/private-state";
import { queryWires, type Instance } from "@pyralog/circuits/private-wires";
import type { Caller } from "#actions";
import { ask } from "#circuits";
import { allPages, type Rpc } from "#client";
import { CommandError, usage } from "#context";
import { loadCrypto } from "#keys";
import { randomBytes } from "#platform";

/** The private inputs that the wallet sets, besides the state. */
const frameInputs: readonly string[] = ["key", "oldNonce", "newNonce"];

/** The X25519 secret follows from the account's key, so its mnemonic restores it. */
export async function decryptionKeyOf(actor: Caller): Promise<Uint8Array> {
  const label = bytesFromText("pyralog private contracts encryption key");
  return hmac(sha256, await actor.secretKey(), label);
}

/**
 * Binds an envelope to its instance, so that it cannot be replayed into a circuit that leaks the
 * key. The chain id is omitted, so that envelopes survive a restart from exported state.
 */
export function envelopeContext(
  of: Pick<Instance, "creator" | "circuitId" | "parties">,
): Uint8Array {
  return bytesFromText(
    ["pyralog.privatecontracts.v1", of.creator, of.circuitId, ...of.parties].join(" "),
  );
}

export function randomField(): bigint {
  return fromBigEndian(randomBytes(64)) % fieldOrder;
}

export async function fetchInstance(rpc: Rpc, id: bigint): Promise<Instance> {
  return (await ask(rpc, { method: queryWires.Instance, request: { id } })).instance;
}

export function fetchInstances(rpc: Rpc, party: string): Promise<readonly Instance[]> {
  return allPages(async (pagination) => {
    const page = await ask(rpc, { method: queryWires.Instances, request: { party, pagination } });
    return { items: page.instances, pagination: page.pagination };
  });
}

/** @throws CommandError `STATE_UNREADABLE` */
export async function readState(actor: Caller, instance: Instance): Promise<PlainState> {
  const sealed = instance.envelopes[instance.parties.indexOf(actor.address)];
  if (sealed === undefined) throw unreadable(`${actor.name} is not a party to this instance`);
  const secretKey = await decryptionKeyOf(actor);
  const opened = (await loadCrypto()).open({
    secretKey,
    sealed,
    context: envelopeContext(instance),
  });
  const key = opened && fieldFromBytes(opened);
  const state = key === undefined ? undefined : decryptState(instance.state, key);
  if (state !== undefined) return state;
  throw unreadable(
    `the state does not decrypt with ${actor.name}'s key: the creator or the circuit is faulty. ` +
      "Do not rely on this instance",
  );
}

function unreadable(message: string): CommandError {
  return new CommandError({ code: "STATE_UNREADABLE", message });
}

/** A contract's first private inputs are its state. @throws CommandError `USAGE` */
export function fieldNamesOf(privateInputs: readonly string[], count: number): readonly string[] {
  const rest = new Set(privateInputs.slice(count));
  if (frameInputs.every((name) => rest.has(name))) return privateInputs.slice(0, count);
  throw usage(
    `a contract's private inputs are its ${count} state fields, then ${frameInputs.join(", ")}`,
  );
}
