/** The first half of `pyralog proof total`: a new or interrupted snapshot, and its commitment. */
import { rmSync } from "node:fs";
import { CommandError, usage } from "@pyralog/sdk/context";
import { createProgress, type DataPlace } from "@pyralog/sdk/data";
import { newPasswordFromFile } from "@pyralog/sdk/files";
import * as steps from "@pyralog/sdk/total-proving";
import { fetchPublished } from "@pyralog/sdk/totals";
import type { Context } from "../../context.ts";
import { contextForKey } from "../../rollup/commitments/commit.ts";
import { act, actorOf } from "../../tx/act.ts";

type Text = "prefix" | "field" | "decimals" | "missing" | "revision" | "userPasswordFile";

export type RecordFlags = DataPlace &
  Readonly<Record<Text, string | undefined>> &
  Readonly<Record<"signed" | "restart" | "commitOnly", boolean>>;

/** After any other failure the commitment may be on the chain, so its snapshot is kept. */
const unsent = new Set(["REFUSED_BY_USER", "CANNOT_ASK", "FUNDS_INSUFFICIENT", "ACCOUNT_UNKNOWN"]);

/** Returns undefined after a dry run. */
export async function commitSnapshot(
  context: Context,
  flags: RecordFlags,
): Promise<steps.Snapshot | undefined> {
  const { home, output } = context;
  const request = requestFrom(flags);
  const place = placeFrom(flags);
  const signing = flags.user === undefined ? context : contextForKey(context);
  const { address: owner, chain } = await actorOf(signing);
  // An older chain is refused before the records are read.
  await fetchPublished(context.rpc, { owner, root: new Uint8Array(32) });
  const id = JSON.stringify([chain.chainId, owner, flags.endpoint, request]);
  const isDryRun = context.options.dryRun === true;
  const isResumable = !isDryRun && !flags.commitOnly;
  const interrupted = isResumable ? steps.findUnfinished(home, id) : [];
  if (interrupted[0] !== undefined && !flags.restart) {
    output.say(`Resuming ${interrupted[0]}; --restart would read the current records instead.`);
    const snapshot = await steps.readSnapshot(interrupted[0], createProgress(output, "Hashed"));
    output.say(`It holds the records of revision ${snapshot.commitment.revision}.`);
    await publish(signing, snapshot);
    return snapshot;
  }
  const snapshot = await steps.takeSnapshot(context, { ...request, place, owner, home });
  const discard = (): void => rmSync(snapshot.folder, { recursive: true });
  for (const folder of interrupted) steps.markUnfinished({ folder }, undefined);
  if (isResumable) steps.markUnfinished(snapshot, id);
  await publish(signing, snapshot).catch((error: unknown) => {
    if (isDryRun || (error instanceof CommandError && unsent.has(error.code))) discard();
    throw error;
  });
  if (isDryRun) {
    discard();
    return undefined;
  }
  output.say(`The snapshot is ${snapshot.folder}. It holds every amount; keep it private.`);
  return snapshot;
}

/** Sends the commitment, unless the chain has it. */
export async function publish(context: Context, snapshot: steps.Snapshot): Promise<void> {
  const { owner } = snapshot.commitment;
  if ((await fetchPublished(context.rpc, snapshot.commitment)) !== undefined) return;
  const actor = await actorOf(context);
  if (actor.address !== owner) {
    throw usage(`the chain lacks this snapshot's commitment; send it with --from ${owner}`);
  }
  await act(context, {
    actor,
    messages: [steps.commitMessageOf(snapshot)],
    shown: "all of this, a salted hash of the records",
    isAnsweredLater: true,
  });
}

function requestFrom(flags: RecordFlags): steps.TotalRequest {
  const { prefix, field, decimals = "0", signed, missing = "refuse", revision } = flags;
  if (prefix === undefined || field === undefined) {
    throw usage("name a prefix and a field, as in `pyralog proof total /orders/ --field amount`");
  }
  if (!/^\d+$/.test(decimals)) throw usage("--decimals is a whole number, such as 2");
  if (missing !== "refuse" && missing !== "zero") throw usage("--missing is refuse or zero");
  return { prefix, field, decimals: Number(decimals), signed, missing, revision };
}

function placeFrom(flags: RecordFlags): DataPlace {
  const { userPasswordFile: file, user } = flags;
  if (file === undefined) return flags;
  if (user === undefined) throw usage("--user-password-file needs --user");
  return { ...flags, password: newPasswordFromFile(file) };
}
