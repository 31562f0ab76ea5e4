/**
 * What JSON needs beyond the field tables of the codec: the names of fields and enumeration values
 * as etcd's `.proto` files spell them, and which fields exclude each other.
 */
import { etcd, type FieldShape, type Message } from "@pyralog/chain/codec";

export interface JsonField {
  /** In the field table. */
  readonly property: string;
  /** What responses use. */
  readonly name: string;
  /** What requests may use as well: protobuf's lowerCamelCase form of `name`. */
  readonly alias: string;
  readonly number: number;
  readonly isList: boolean;
  readonly content: Extract<FieldShape["content"], string> | Message<unknown>;
  /** The names of an enumeration's values, by number. */
  readonly values: readonly string[] | undefined;
  /** Whether it belongs to the message's `oneof`. */
  readonly isAlternative: boolean;
}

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

const known = new WeakMap<Message<unknown>, ReadonlyMap<number, JsonField>>();

/** By field number. */
export function jsonFieldsOf(wire: Message<unknown>): ReadonlyMap<number, JsonField> {
  let fields = known.get(wire);
  if (fields === undefined) {
    const owner = wire.name.slice(wire.name.lastIndexOf(".") + 1);
    const entries = Object.entries(wire.fields).map(
      ([property, shape]) => [shape.number, jsonField(shape, { owner, property })] as const,
    );
    fields = new Map(entries);
    known.set(wire, fields);
  }
  return fields;
}

function jsonField(
  { number, form, content }: FieldShape,
  { owner, property }: { readonly owner: string; readonly property: string },
): JsonField {
  const regular = camelCased.has(property) ? property : snakeCase(property);
  const name = spellings[`${owner}.${property}`] ?? spellings[property] ?? regular;
  const enumeration = enumerations[`${owner}.${property}`];
  return {
    property,
    name,
    alias: name.includes("_") ? property : name,
    number,
    isList: form === "repeated" || form === "list" || form === "packed",
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- an object here is a message
    content: content as JsonField["content"],
    values: enumeration === undefined ? undefined : valueNames(enumeration),
    isAlternative: alternatives[owner]?.includes(property) ?? false,
  };
}

function valueNames(enumeration: Readonly<Record<string, number>>): readonly string[] {
  const names: string[] = [];
  for (const [name, number] of Object.entries(enumeration)) {
    names[number] = snakeCase(name).toUpperCase();
  }
  return names;
}

function snakeCase(name: string): string {
  return name.replaceAll(/[A-Z]/g, (capital) => `_${capital.toLowerCase()}`);
}
