/** Lowers the configured limits to those that etcd really has: it has no call that tells them. */
import type { etcd } from "@pyralog/chain/codec";
import { EtcdError } from "./etcd-error.ts";
import type { ExternalEtcd } from "./external-etcd.ts";
import type { LayoutSettings } from "./layout.ts";
import { deleteOf, dryRunOf, operationOf, rangeOf, singleKey, txnMethod } from "./requests.ts";

/** etcd's words for a request beyond its limits. */
export const overLimit: RegExp = /too many operations|request is too large|received message larger/;

const kibibyte = 1024;
/** The lowest that the settings allow. */
const [txnOpsMin, requestKibibytesMin] = [8, 64];

/** @throws EtcdError */
export async function probeLimits(
  client: ExternalEtcd,
  settings: LayoutSettings,
): Promise<LayoutSettings> {
  const { prefix, txnOpsMax, requestBytesMax } = settings;
  const takes = async (operations: readonly etcd.RequestOp[]): Promise<boolean> => {
    try {
      await client.call(txnMethod, dryRunOf(operations));
      return true;
    } catch (error) {
      if (error instanceof EtcdError && overLimit.test(error.message)) return false;
      throw error;
    }
  };
  const read = operationOf({ requestRange: rangeOf(singleKey(prefix)) });
  const operations = await largest([txnOpsMin, txnOpsMax], (length) =>
    takes(Array.from({ length }, () => read)),
  );
  // A deletion, because etcd checks the size of writes only, and takes no put when it is full.
  const kibibytes = await largest(
    [requestKibibytesMin, Math.floor(requestBytesMax / kibibyte)],
    (size) => takes([deleteOf(singleKey(prefix.padEnd((size - 0.5) * kibibyte, "-")))]),
  );
  return { ...settings, txnOpsMax: operations, requestBytesMax: kibibytes * kibibyte };
}

async function largest(
  [min, max]: readonly [number, number],
  holds: (value: number) => Promise<boolean>,
): Promise<number> {
  let [low, high] = [min, max];
  for (let tried = max; low < high; tried = Math.ceil((low + high) / 2)) {
    if (await holds(tried)) low = tried;
    else high = tried - 1;
  }
  return low;
}
