/** `pyralog data commit`: copies a prefix at one revision, hashes it, and publishes the root. */
import { claimJson, publishCommitment, type Selection } from "@pyralog/sdk/commitments";
import { usage } from "@pyralog/sdk/context";
import { newPasswordFromFile } from "@pyralog/sdk/files";
import { answerOperation } from "@pyralog/sdk/rollup";
import { loadDevPassword } from "#keystore";
import { Context } from "../../context.ts";
import { rollupPerson } from "../person.ts";

export async function commitRecords(
  context: Context,
  asked: Selection & { readonly userPasswordFile: string | undefined },
): Promise<void> {
  const { userPasswordFile: file, user } = asked;
  if (file !== undefined && user === undefined) throw usage("--user-password-file needs --user");
  const password = file === undefined ? undefined : newPasswordFromFile(file);
  const person = await rollupPerson(user === undefined ? context : contextForKey(context));
  const order = { ...asked, password, person, home: context.home };
  const { sent, claim } = await publishCommitment(context, order);
  if (sent.status === "final") context.output.say("Next: `pyralog data prove KEY`.");
  answerOperation(context, { ...sent, more: claimJson(claim) });
}

/** A development key needs no password file, so with `--user` that file is the user's alone. */
export function contextForKey(context: Context): Context {
  const { options, output, prompter, rpc, keystore, home } = context;
  if (!keystore.show(context.fromName()).dev || loadDevPassword(home) === undefined) return context;
  const { passwordFile: _, ...others } = options;
  return new Context(others, { output, prompter, rpc });
}
