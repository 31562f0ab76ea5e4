/** The owner of the notes that a command uses: a key in the home, or a viewing key in a file. */
import { keysFromSecret, viewingKeyFromText } from "@pyralog/circuits/notes";
import { usage } from "@pyralog/sdk/context";
import { readTextFile } from "@pyralog/sdk/files";
import { loadNoteCipher } from "@pyralog/sdk/keys";
import type { Reader, ShieldedPerson } from "@pyralog/sdk/shield";
import type { Context } from "../context.ts";

/** For spending. Prompts for the password, since shielded keys derive from the secret key. */
export async function shieldedPerson(context: Context): Promise<ShieldedPerson> {
  const chain = await context.chain();
  const name = context.fromName();
  context.assertUsable(name, chain);
  const { secretKey } = await context.unlock(name);
  const [keys, cipher] = [keysFromSecret(secretKey), await loadNoteCipher()];
  return { chain, name, keys, cipher, reader: { key: keys, cipher } };
}

/** For reading. `viewKey` names a file, since the key in it reveals the whole history. */
export async function shieldedReader(
  context: Context,
  viewKey: string | undefined,
): Promise<Reader> {
  if (viewKey === undefined) return (await shieldedPerson(context)).reader;
  const { prefix } = await context.chain();
  const key = viewingKeyFromText(textIn(viewKey).trim(), prefix);
  return { key, cipher: await loadNoteCipher() };
}

function textIn(file: string): string {
  try {
    return readTextFile(file);
  } catch {
    throw usage("--view-key takes a file that holds what `pyralog shield view-key` prints");
  }
}
