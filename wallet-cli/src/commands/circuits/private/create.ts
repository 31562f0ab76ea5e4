import { randomBytes } from "node:crypto";
import { ChainError } from "@pyralog/chain/base";
import { bytesFromField } from "@pyralog/circuits/notes";
import { encryptState } from "@pyralog/circuits/private-state";
import { createWire, fieldCountOf, queryWires, setKeyWire } from "@pyralog/circuits/private-wires";
import { loadCrypto } from "@pyralog/sdk/keys";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../../context.ts";
import { act, actorOf, type Actor } from "../../tx/act.ts";
import { requireLocal } from "../circuit-folder.ts";
import { answerTx, ask, fetchCircuit, idFrom, idIn } from "../queries.ts";
import { inOrder, named, readValues } from "../signals.ts";
import * as party from "./party.ts";

export async function publishEncryptionKey(outer: Context): Promise<void> {
  const context = new party.UnlockingContext(outer);
  const actor = await actorOf(context);
  const value = setKeyWire.encode({ owner: actor.address, key: await ownKey(context, actor) });
  await act(context, { actor, messages: [{ typeUrl: `/${setKeyWire.name}`, value }] });
}

export async function createInstance(
  outer: Context,
  asked: {
    readonly circuit: string;
    readonly folder: string | undefined;
    readonly parties: readonly string[];
    readonly state: string;
  },
): Promise<void> {
  const context = new party.UnlockingContext(outer);
  const [circuitId, values] = [idFrom(asked.circuit, "a circuit"), readValues(asked.state)];
  const actor = await actorOf(context);
  const registered = await fetchCircuit(context, circuitId);
  const count = fieldCountOf(registered.circuit);
  if (count === undefined) {
    throw usage(
      `circuit ${circuitId} is not a private contract, whose outputs are newCommitment and ` +
        "ciphertext, and whose public inputs are oldCommitment, caller and context",
    );
  }
  const { signals } = await requireLocal(context, { registered, folder: asked.folder });
  const names = party.fieldNamesOf(signals, count);
  const fields = inOrder(values, names);
  const terms = {
    creator: actor.address,
    circuitId,
    parties: partiesOf(context, { actor, asked }),
  };
  const key = party.randomField();
  const sealing = { message: bytesFromField(key), context: party.envelopeContext(terms) };
  const envelopes: Uint8Array[] = [];
  for (const owner of terms.parties) envelopes.push(await seal(context, { actor, owner, sealing }));
  const state = encryptState({ key, nonce: party.randomField(), fields });
  const value = createWire.encode({ ...terms, envelopes, state });
  const messages = [{ typeUrl: `/${createWire.name}`, value }];
  const shown = "the circuit, the parties, the encrypted state";
  const found = await act(context, { actor, messages, shown, isAnsweredLater: true });
  if (found === undefined) return;
  const id = idIn(found, "instance_id");
  answerTx(context, {
    found,
    json: { id, parties: terms.parties, state: named(names, fields) },
    text: `Created instance ${id}. Each party checks its state with: pyralog private show ${id}`,
  });
}

/** The creator comes first, unless the list already includes the creator. */
function partiesOf(
  context: Context,
  of: { readonly actor: Actor; readonly asked: { readonly parties: readonly string[] } },
): readonly string[] {
  const { address, chain } = of.actor;
  const listed = of.asked.parties.map(
    (text) => context.spelled(context.party(text, chain.prefix).address, chain.prefix).address,
  );
  return listed.includes(address) ? listed : [address, ...listed];
}

async function seal(
  context: Context,
  to: {
    readonly actor: Actor;
    readonly owner: string;
    readonly sealing: Readonly<Record<"message" | "context", Uint8Array>>;
  },
): Promise<Uint8Array> {
  const { actor, owner, sealing } = to;
  const publicKey =
    owner === actor.address
      ? await ownKey(context, actor)
      : (await ask(context, { method: queryWires.EncryptionKey, request: { owner } })).key;
  try {
    const entropy = new Uint8Array(randomBytes(32));
    return (await loadCrypto()).seal({ ...sealing, publicKey, entropy });
  } catch (error) {
    if (!(error instanceof ChainError) || error.code !== "PUBLIC_KEY_INVALID") throw error;
    throw usage(`${owner} has no encryption key; that party runs \`pyralog private publish-key\``);
  }
}

async function ownKey(context: Context, actor: Actor): Promise<Uint8Array> {
  return (await loadCrypto()).x25519PublicKey(await party.decryptionKeyOf(context, actor));
}
