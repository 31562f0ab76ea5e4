import { encryptTo, homeFilesOf, openStore, Shipper } from "#backup";
import type { ClusterMember } from "#cluster/drivers";
import { systemClock, systemEntropy, systemTimers } from "#io";
import type { Log } from "#ports";
import type { ClusterOrder } from "./thread-messages.ts";

interface Given {
  readonly member: ClusterMember;
  readonly log: Log;
  readonly clusterName?: string;
}

/** Call before the member starts. Returns undefined if continuous backup is off. */
export async function openShipper(
  config: ClusterOrder["backup"],
  { member, log, clusterName = "" }: Given,
): Promise<Shipper | undefined> {
  const { location, s3, recipients } = config.backup;
  if (location === undefined) return undefined;
  const encryption = { encrypt: encryptTo(recipients), home: homeFilesOf(config) };
  return new Shipper({
    source: member.source,
    clusterName,
    store: await openStore(location, s3),
    config: config.backup,
    encryption: recipients.length === 0 ? undefined : encryption,
    clock: systemClock,
    timers: systemTimers,
    entropy: systemEntropy,
    log,
  });
}
