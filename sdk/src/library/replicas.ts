/** The calls of `client.storage()` that reach a cluster. */
import { attributeIn, callerOf, idOf } from "#actions";
import { usage, type CallContext } from "#context";
import type { DataPlace } from "#data";
import {
  acceptReplica,
  assertPublishable,
  checkOffer,
  deleteLeftovers,
  fetchOffer,
  offerReplica,
  restoreReplica,
  scheduleOf,
} from "#replicas";
import { fetchLeftovers } from "#storage";
import { assertAmount } from "#text";
import { receiptOf } from "#tx";
import type { ClusterAccess, Storage } from "./storage-types.ts";

type Call<Name extends keyof Storage> = (
  context: CallContext,
  request: Parameters<Storage[Name]>[0],
) => ReturnType<Storage[Name]>;

export const offer: Call<"offer"> = async (context, request) => {
  const { pay, collateral = pay, seconds, periodSeconds: every, url = context.rpc.url } = request;
  for (const amount of [pay, collateral]) assertAmount(amount);
  if (![seconds, every ?? 1].every((time) => Number.isSafeInteger(time) && time > 0)) {
    throw usage("seconds and periodSeconds are whole numbers above zero");
  }
  assertPublishable(url);
  const { found, records, revision } = await offerReplica(context, {
    ...request,
    actor: await callerOf(context, request),
    place: placeOf(request),
    schedule: scheduleOf({ seconds, every }),
    collateral,
    url,
  });
  const id = BigInt(attributeIn(found, "id"));
  await checkOffer(context, { id, url });
  return { ...receiptOf(found), id, records, revision };
};

export const accept: Call<"accept"> = async (context, request) => {
  const { url = context.rpc.url, source } = request;
  assertPublishable(url);
  const actor = await callerOf(context, request);
  const deal = await fetchOffer(context.rpc, { id: idOf(request.id), actor });
  return receiptOf(
    await acceptReplica(context, { actor, deal, place: placeOf(request), url, source }),
  );
};

export const restore: Call<"restore"> = async (context, request) => {
  const { id, source, into, overwrite: overwrites = false } = request;
  const [actor, place] = [await callerOf(context, request), placeOf(request)];
  return restoreReplica(context, { actor, id: idOf(id), place, source, into, overwrites });
};

export const clean: Call<"clean"> = async (context, request) => {
  const prefixes = await fetchLeftovers(context.rpc, await callerOf(context, request));
  return deleteLeftovers(context, { place: placeOf(request), prefixes });
};

function placeOf({ endpoint, user, caFile, certFile, keyFile }: ClusterAccess): DataPlace {
  if (typeof endpoint !== "string") throw usage("endpoint must be a string");
  return { endpoint, caFile, certFile, keyFile, user: user?.name, password: user?.password };
}
