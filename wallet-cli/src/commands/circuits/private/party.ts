/** A party's secrets: its encryption key, and through it an instance's shared key. */
import { createHmac, randomBytes } from "node:crypto";
import { bytesFromText, fromBigEndian } from "@pyralog/chain/base";
import { fieldFromBytes, fieldOrder } from "@pyralog/circuits/notes";
import { decryptState, type PlainState } from "@pyralog/circuits/private-state";
import { queryWires, type Instance } from "@pyralog/circuits/private-wires";
import type { CircuitSignals } from "@pyralog/circuits/prover";
import { loadCrypto } from "@pyralog/sdk/keys";
import type { SecretPart } from "@pyralog/sdk/files";
import { CommandError, usage } from "@pyralog/sdk/context";
import { Context } from "../../context.ts";
import type { Actor } from "../../tx/act.ts";
import { ask, idFrom } from "../queries.ts";

/** The private inputs that the wallet sets, besides the state. */
const frameInputs: readonly string[] = ["key", "oldNonce", "newNonce"];

/** Decrypting and signing both need the key; its password is asked for once. */
export class UnlockingContext extends Context {
  #secret: Promise<SecretPart> | undefined;

  constructor({ options, output, prompter, rpc }: Context) {
    super(options, { output, prompter, rpc });
  }

  override unlock(name: string): Promise<SecretPart> {
    return (this.#secret ??= super.unlock(name));
  }
}

/** The X25519 secret follows from the account's key, so its mnemonic restores it. */
export async function decryptionKeyOf(context: Context, { name }: Actor): Promise<Uint8Array> {
  const { secretKey } = await context.unlock(name);
  const hash = createHmac("sha256", secretKey).update("pyralog private contracts encryption key");
  return new Uint8Array(hash.digest());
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

export async function fetchInstance(context: Context, text: string): Promise<Instance> {
  const request = { id: idFrom(text, "an instance") };
  return (await ask(context, { method: queryWires.Instance, request })).instance;
}

/** @throws CommandError `STATE_UNREADABLE` */
export async function readState(
  context: Context,
  { actor, instance }: { readonly actor: Actor; readonly instance: Instance },
): Promise<PlainState> {
  const sealed = instance.envelopes[instance.parties.indexOf(actor.address)];
  if (sealed === undefined) throw unreadable(`${actor.name} is not a party to this instance`);
  const secretKey = await decryptionKeyOf(context, actor);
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
export function fieldNamesOf({ privateInputs }: CircuitSignals, count: number): readonly string[] {
  const rest = new Set(privateInputs.slice(count));
  if (frameInputs.every((name) => rest.has(name))) return privateInputs.slice(0, count);
  throw usage(
    `a contract's private inputs are its ${count} state fields, then ${frameInputs.join(", ")}`,
  );
}
