/**
 * pyralog.cluster.v1.Tables. A table has its prefix's permissions: a user who may read all of it
 * sees the table, and one who may also write all of it changes the definition.
 */
import { bytesFromLatin1, latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { streaming, unary, type Caller, type Methods } from "#api/grpc";
import { alarmType, ClusterError, endless, featureLevel } from "#cluster/mvcc";
import { rangeOfPrefix } from "#cluster/replicas";
import { checkDefinition, quoted } from "#cluster/tables";
import { refuse, type ClusterHandler } from "../cluster-handler.ts";
import { inTime } from "../request-timeout.ts";
import { altered, created, withIndex, withoutIndex } from "./definitions.ts";
import { describeTables } from "./describe.ts";
import { findRecords } from "./find.ts";

export const tableService = "/pyralog.cluster.v1.Tables/";
const attemptsMax = 5;

interface Change {
  readonly name: string;
  readonly caller: Caller;
  /** Returns undefined to drop the table. @throws ClusterError */
  readonly next: (before: etcd.Table | undefined) => etcd.Table | undefined;
}

export function tableMethods(handler: ClusterHandler): Methods {
  const response = etcd.tablesResponseWire;
  const change = (
    { name, caller }: Omit<Change, "next">,
    next: (before: etcd.Table) => etcd.Table | undefined,
  ): Promise<etcd.TablesResponse> =>
    changeTable(handler, { name, caller, next: (before) => next(found(before, name)) });
  const indexWires = { request: etcd.indexRequestWire, response };
  const findWires = { request: etcd.findRequestWire, response: etcd.findResponseWire };
  return {
    [`${tableService}Create`]: unary({ request: etcd.tableWire, response }, (table, caller) => {
      const next = (before: etcd.Table | undefined): etcd.Table => {
        if (before !== undefined) throw new ClusterError("TABLE_EXISTS", before.name);
        return created(table);
      };
      return changeTable(handler, { name: table.name, caller, next });
    }),
    [`${tableService}Alter`]: unary(
      { request: etcd.alterTableRequestWire, response },
      (request, caller) => change({ ...request, caller }, (before) => altered(before, request)),
    ),
    [`${tableService}Drop`]: unary(
      { request: etcd.tableRequestWire, response },
      ({ name }, caller) => change({ name, caller }, () => undefined),
    ),
    [`${tableService}CreateIndex`]: unary(indexWires, ({ table: name, column }, caller) =>
      change({ name, caller }, (before) => withIndex(before, column)),
    ),
    [`${tableService}DropIndex`]: unary(indexWires, ({ table: name, column }, caller) =>
      change({ name, caller }, (before) => withoutIndex(before, column)),
    ),
    [`${tableService}List`]: unary(
      { request: etcd.tableRequestWire, response },
      async ({ name }, caller) => {
        const tables =
          name === "" ? await listed(handler, caller) : [await readable(handler, { name, caller })];
        return describeTables(handler, tables);
      },
    ),
    [`${tableService}Find`]: streaming(findWires, async (call) => {
      const request = await call.receive();
      if (request === undefined) return;
      const table = await readable(handler, { name: request.table, caller: call });
      for await (const page of findRecords(handler, { table, request, caller: call })) {
        await call.send(page);
      }
    }),
  };
}

async function listed(handler: ClusterHandler, caller: Caller): Promise<readonly etcd.Table[]> {
  await handler.readBarrier();
  handler.assertKnown(caller);
  const { auth, tables } = handler.backend.machine;
  const who = handler.identityOf(caller);
  return tables.list().filter((table) => auth.access.read(who, keysOf(table)) === undefined);
}

async function readable(
  handler: ClusterHandler,
  { name, caller }: Omit<Change, "next">,
): Promise<etcd.Table> {
  await handler.readBarrier();
  handler.assertKnown(caller);
  const { auth, tables } = handler.backend.machine;
  const table = found(tables.get(name), name);
  refuse(auth.access.read(handler.identityOf(caller), keysOf(table)));
  return table;
}

async function changeTable(handler: ClusterHandler, change: Change): Promise<etcd.TablesResponse> {
  for (let attempt = 1; ; attempt++) {
    try {
      const after = await changeOnce(handler, change);
      return await describeTables(handler, after === undefined ? [] : [after]);
    } catch (error) {
      const isOvertaken = error instanceof ClusterError && error.code === "TABLE_CHANGED";
      if (!isOvertaken || attempt === attemptsMax) throw error;
    }
  }
}

async function changeOnce(
  handler: ClusterHandler,
  { name, caller, next }: Change,
): Promise<etcd.Table | undefined> {
  const { backend, replicator } = handler;
  await handler.readBarrier();
  handler.assertKnown(caller);
  refuse(backend.machine.features.refusalOf(featureLevel.recovery, "a table"));
  const before = replicator
    ? await replicator.tables.rootsOf(name)
    : backend.machine.tables.get(name);
  assertOwner(handler, { table: before, caller });
  const after = next(before);
  refuse(after && checkDefinition(after));
  assertOwner(handler, { table: after, caller });
  const isGrowing = (after?.indexes.length ?? 0) > (before?.indexes.length ?? 0);
  if (isGrowing && backend.machine.alarms.raised(alarmType.noSpace).length > 0) {
    throw new ClusterError("SPACE_EXCEEDED");
  }
  const tables = { ...etcd.tablesCommandWire.empty(), change: { before, after } };
  await (replicator
    ? inTime(replicator.tables.change(tables.change))
    : handler.propose({ tables }, caller));
  // On a shard, the root's copy may have come through another member.
  await handler.readBarrier();
  return after;
}

function assertOwner(
  handler: ClusterHandler,
  { table, caller }: { readonly table: etcd.Table | undefined; readonly caller: Caller },
): void {
  if (table !== undefined) {
    handler.assertPermitted({ deleteRange: { ...keysOf(table), prevKv: true } }, caller);
  }
}

function found(table: etcd.Table | undefined, name: string): etcd.Table {
  if (table === undefined) throw new ClusterError("TABLE_NOT_FOUND", quoted(name));
  return table;
}

function keysOf({ prefix }: etcd.Table): { key: Uint8Array; rangeEnd: Uint8Array } {
  const { to } = rangeOfPrefix(latin1FromBytes(prefix));
  return { key: prefix, rangeEnd: bytesFromLatin1(to === endless ? "\0" : to) };
}
