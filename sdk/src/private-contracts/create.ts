import { ChainError } from "@pyralog/chain/base";
import type { RegisteredCircuit } from "@pyralog/circuits/compute-wires";
import { bytesFromField } from "@pyralog/circuits/notes";
import { encryptState } from "@pyralog/circuits/private-state";
import { createWire, fieldCountOf, queryWires, setKeyWire } from "@pyralog/circuits/private-wires";
import { anyOf, type Action, type Caller } from "#actions";
import { ask } from "#circuits";
import type { Rpc } from "#client";
import { usage } from "#context";
import { loadCrypto } from "#keys";
import { randomBytes } from "#platform";
import { decryptionKeyOf, envelopeContext, randomField } from "./party.ts";

export async function publishKeyAction(actor: Caller): Promise<Action> {
  const value = { owner: actor.address, key: await ownKey(actor) };
  return { messages: [anyOf(setKeyWire, value)], spent: [] };
}

/** How many fields the contract's state has. @throws CommandError `USAGE` for another circuit */
export function stateSizeOf({ id, circuit }: RegisteredCircuit): number {
  const count = fieldCountOf(circuit);
  if (count !== undefined) return count;
  throw usage(
    `circuit ${id} is not a private contract, whose outputs are newCommitment and ` +
      "ciphertext, and whose public inputs are oldCommitment, caller and context",
  );
}

/** The creator becomes the first party, unless the list already includes the creator. */
export async function createAction(
  rpc: Rpc,
  asked: {
    readonly actor: Caller;
    readonly circuitId: bigint;
    readonly parties: readonly string[];
    readonly fields: readonly bigint[];
  },
): Promise<Action & { readonly parties: readonly string[] }> {
  const { actor, circuitId, fields, parties: listed } = asked;
  const parties = listed.includes(actor.address) ? listed : [actor.address, ...listed];
  const terms = { creator: actor.address, circuitId, parties };
  const key = randomField();
  const sealing = { message: bytesFromField(key), context: envelopeContext(terms) };
  const envelopes: Uint8Array[] = [];
  for (const owner of parties) envelopes.push(await seal(rpc, { actor, owner, sealing }));
  const state = encryptState({ key, nonce: randomField(), fields });
  return { messages: [anyOf(createWire, { ...terms, envelopes, state })], spent: [], parties };
}

async function seal(
  rpc: Rpc,
  to: {
    readonly actor: Caller;
    readonly owner: string;
    readonly sealing: Readonly<Record<"message" | "context", Uint8Array>>;
  },
): Promise<Uint8Array> {
  const { actor, owner, sealing } = to;
  const publicKey =
    owner === actor.address
      ? await ownKey(actor)
      : (await ask(rpc, { method: queryWires.EncryptionKey, request: { owner } })).key;
  try {
    const entropy = randomBytes(32);
    return (await loadCrypto()).seal({ ...sealing, publicKey, entropy });
  } catch (error) {
    if (!(error instanceof ChainError) || error.code !== "PUBLIC_KEY_INVALID") throw error;
    throw usage(`${owner} has no encryption key; that party runs \`pyralog private publish-key\``);
  }
}

async function ownKey(actor: Caller): Promise<Uint8Array> {
  return (await loadCrypto()).x25519PublicKey(await decryptionKeyOf(actor));
}
