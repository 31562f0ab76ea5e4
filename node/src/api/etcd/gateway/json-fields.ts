/**
 * What JSON needs beyond the field tables of the codec: the names of fields and enumeration values
 * as etcd's `.proto` files spell them, and which fields exclude each other.
 */
import { etcd } from "@pyralog/chain/codec";
import { createJsonFields, type JsonFields, valueNames } from "@pyralog/chain/proto-json";

/** Field names that are not in snake case, by property or by message and property. */
const spellings: Readonly<Record<string, string>> = {
  id: "ID",
  ttl: "TTL",
  grantedTtl: "grantedTTL",
  peerUrls: "peerURLs",
  clientUrls: "clientURLs",
  targetId: "targetID",
  "AlarmRequest.memberId": "memberID",
  "AlarmMember.memberId": "memberID",
  "Shard.id": "id",
  "StatusResponse.raftTerm": "raftTerm",
};
const camelCased: ReadonlySet<string> = new Set([
  "authRevision",
  "dbSize",
  "dbSizeInUse",
  "dbSizeQuota",
  "downgradeInfo",
  "hashedPassword",
  "isLearner",
  "permType",
  "raftAppliedIndex",
  "raftIndex",
  "storageVersion",
  "targetVersion",
]);

const alarmTypes = { none: 0, nospace: 1, corrupt: 2 } as const;
const enumerations: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  "Event.type": etcd.eventType,
  "RangeRequest.sortOrder": etcd.sortOrder,
  "RangeRequest.sortTarget": etcd.sortTarget,
  "Compare.result": etcd.compareResult,
  "Compare.target": etcd.compareTarget,
  "WatchCreateRequest.filters": etcd.watchFilter,
  "AlarmRequest.action": etcd.alarmAction,
  "AlarmRequest.alarm": alarmTypes,
  "AlarmMember.alarm": alarmTypes,
  "Permission.permType": etcd.permissionType,
};

const alternatives: Readonly<Record<string, readonly string[]>> = {
  Compare: ["version", "createRevision", "modRevision", "value", "lease"],
  RequestOp: ["requestRange", "requestPut", "requestDeleteRange", "requestTxn"],
  WatchRequest: ["createRequest", "cancelRequest", "progressRequest"],
};

export const jsonFieldsOf: JsonFields = createJsonFields((typeName, { property, name }) => {
  const owner = typeName.slice(typeName.lastIndexOf(".") + 1);
  const regular = camelCased.has(property) ? property : name;
  const enumeration = enumerations[`${owner}.${property}`];
  return {
    name: spellings[`${owner}.${property}`] ?? spellings[property] ?? regular,
    isOneof: alternatives[owner]?.includes(property) ?? false,
    enumNames: enumeration && valueNames(enumeration),
  };
});
