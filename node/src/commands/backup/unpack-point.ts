/** Turns a point of a continuous backup into what a file of `pyralogd backup` unpacks to. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { loadCatalog, loadUnfinished, planRestore, replay } from "#backup";
import { unpackArchive, useFile, withHash } from "#backup";
import type { Plan, Reader, Replayed } from "#backup";
import { backup } from "#cluster/drivers";
import { epochMax } from "#cluster/obelisk";
import { CommandError, loadConfig } from "#config";
import { openTable, removeGradually, writeLargeFile } from "#io";
import { systemClock, systemEntropy, systemTimers } from "#io";
import { refuseExternal } from "../cluster/refuse-external.ts";
import { numbersFrom, type RestoreOptions } from "../cluster/restore.ts";
import { recordsName } from "./layout.ts";
import { targetOf, withReader, type StoreFlags } from "./store-access.ts";

export interface UnpackedPoint {
  readonly text: string;
  readonly facts: {
    readonly timeline: string;
    readonly restoredRevision: string;
    /** A later timeline whose changes are left out, because it has no snapshot. */
    readonly unrestorable: string | undefined;
  };
  /** What the cluster issued after the point, and a restore must stay above. */
  readonly floors: Pick<RestoreOptions, "minIdEpoch" | "revisionReached">;
}

export function unpackPoint(
  options: RestoreOptions & StoreFlags,
  { into, keepsConfig }: { readonly into: string; readonly keepsConfig: boolean },
): Promise<UnpackedPoint> {
  const { home, file: url, from } = options;
  const target = targetOf(options);
  if (keepsConfig) {
    const config = loadConfig({ home, environment: process.env });
    refuseExternal(config, () => "restore into an empty --home");
  }
  return withReader({ ...options, url }, async (reader) => {
    const plan = planRestore(await loadCatalog(reader.store), { url, target, from });
    if (!keepsConfig) await unpackHome(plan, { reader, into });
    const { revision } = await saveRecords(plan, { reader, into });
    const { timeline } = plan.timeline.head;
    const timeMs = target.kind === "time" ? target.timeMs : plan.timeline.to.timeMs;
    const time = target.kind === "revision" ? "" : `, as at ${new Date(timeMs).toISOString()}`;
    const unfinished = await loadUnfinished(reader.store, plan.latest);
    const heads = [...plan.history.map(({ head }) => head), ...unfinished];
    const epochs = heads.map(({ idEpoch }) => Math.min(idEpoch + 1, epochMax));
    const ends = [...plan.history.map(({ to }) => to), ...unfinished.map((one) => one.position)];
    const lost = unfinished.findLast(
      ({ position }) => target.kind === "latest" && position.revision > revision,
    );
    const warning =
      lost &&
      `\nwarning: later changes are lost. The cluster reached revision ${lost.position.revision} ` +
        `in timeline ${lost.timeline}, whose first snapshot was never completed`;
    return {
      text: `restored revision ${revision} of timeline ${timeline}${time}${warning ?? ""}`,
      facts: { timeline, restoredRevision: String(revision), unrestorable: lost?.timeline },
      floors: {
        minIdEpoch: String(Math.max(numbersFrom(options).idEpochMin, ...epochs)),
        revisionReached: Math.max(...ends.map((end) => end.revision)),
      },
    };
  });
}

interface Place {
  readonly reader: Reader;
  readonly into: string;
}

/** Takes the newest keys and settings, whatever the point: an older key may have been rotated. */
export async function unpackHome({ history }: Plan, { reader, into }: Place): Promise<void> {
  const home = history.findLast(({ head }) => head.home !== undefined)?.head.home;
  if (home === undefined) {
    throw new CommandError({
      code: "BACKUP_UNUSABLE",
      message:
        `${reader.store.url} holds no keys or settings, which are shipped only with ` +
        "backup.recipients. First make the home: restore a file of `pyralogd backup` and add " +
        "--replace here, or run `pyralogd init --mode single` for the records alone",
    });
  }
  const archive = join(into, "home.tar");
  await useFile(reader, {
    file: home,
    use: (content) => writeLargeFile({ path: archive }, content),
  });
  await unpackArchive(archive, into);
  rmSync(archive);
}

/** Writes the records in the format of `etcdctl snapshot save`. */
export async function saveRecords(
  plan: Plan,
  { reader, into }: Place,
): Promise<Pick<Replayed, "compared" | "revision">> {
  const path = join(into, "replayed.db");
  const table = await openTable(path, { freesGradually: true });
  try {
    const ports = { table, clock: systemClock, timers: systemTimers, entropy: systemEntropy };
    const { state, compared, revision } = await replay(plan, { ...reader, ...ports });
    reader.progress?.({ what: "writing the records", done: 0, total: 0 });
    await writeLargeFile({ path: join(into, recordsName) }, withHash(backup(state)));
    return { compared, revision };
  } finally {
    await table.close();
    await removeGradually(path);
  }
}
