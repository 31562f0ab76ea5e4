/** Describes served methods and their field tables as protobuf file descriptors. */
import {
  bool,
  byteStrings,
  int32,
  message,
  repeated,
  safeUint64s,
  string,
  strings,
  type Message,
  type MessageValue,
} from "@pyralog/chain/codec";
import { isMessage, type JsonField, type JsonFields } from "@pyralog/chain/proto-json";
import type { Methods } from "./method.ts";

export interface Schema {
  /** The names of fields and enum values, as in the API's own `.proto` files. */
  readonly fields: JsonFields;
  /** By type URL: the types that appear only inside `Any`. */
  readonly packed?: ReadonlyMap<string, Message<object>>;
}

interface DescribedFile {
  readonly encoded: Uint8Array;
  readonly imports: readonly string[];
}

export interface Descriptors {
  readonly services: readonly string[];
  readonly files: ReadonlyMap<string, DescribedFile>;
  /** The file of each service, method and message. */
  readonly symbols: ReadonlyMap<string, string>;
}

const name = (type: string): string => `google.protobuf.${type}DescriptorProto`;

const fieldWire = message(name("Field"), {
  name: string(1),
  number: int32(3),
  label: int32(4),
  type: int32(5),
  typeName: string(6),
});
/** A value's number is a list of one, because proto2 writes a zero too. */
const enumWire = message(name("Enum"), {
  name: string(1),
  value: repeated(2, message(name("EnumValue"), { name: string(1), number: safeUint64s(2) })),
});
const messageWire = message(name(""), {
  name: string(1),
  field: repeated(2, fieldWire),
  nestedType: byteStrings(3),
  enumType: repeated(4, enumWire),
});
const methodWire = message(name("Method"), {
  name: string(1),
  inputType: string(2),
  outputType: string(3),
  clientStreaming: bool(5),
  serverStreaming: bool(6),
});
const fileWire = message(name("File"), {
  name: string(1),
  package: string(2),
  dependency: strings(3),
  messageType: byteStrings(4),
  service: repeated(
    6,
    message(name("Service"), { name: string(1), method: repeated(2, methodWire) }),
  ),
  syntax: string(12),
});

const [optionalLabel, repeatedLabel] = [1, 3];
const [messageType, bytesType, enumType] = [11, 12, 14];
const scalarTypes: Readonly<Record<string, number>> = {
  int64: 3,
  uint64: 4,
  safeUint64: 4,
  int32: 5,
  fixed64: 6,
  bool: 8,
  string: 9,
  uint32: 13,
  sfixed64: 16,
};

type Types = ReadonlyMap<string, readonly JsonField[]>;
type MethodEntry = readonly [path: string, method: Methods[string]];

/** One file for each package. A streaming method is described as streaming both ways. */
export function describeMethods(methods: Methods, schema: Schema): Descriptors {
  const types = typesOf(methods, schema);
  const services = Map.groupBy(Object.entries(methods), ([path]) => path.split("/")[1] ?? "");
  const methodNames = Object.keys(methods).map((path) => path.slice(1).replace("/", "."));
  const names = [...types.keys(), ...services.keys()];
  const files = [...Map.groupBy(names, fileOf)].map(
    ([file, own]) => [file, describeFile(file, { own, types, services })] as const,
  );
  return {
    services: [...services.keys()].toSorted(),
    files: new Map(files),
    symbols: new Map([...names, ...methodNames].map((each) => [each, fileOf(each)])),
  };
}

/** Every reachable message. Of two tables with one name, which agree on the wire, the first. */
function typesOf(methods: Methods, { fields, packed = new Map() }: Schema): Types {
  const types = new Map<string, readonly JsonField[]>();
  const add = (table: Message<unknown>, typeName = table.name): void => {
    if (types.has(typeName)) return;
    const own = [...fields(table).values()];
    types.set(typeName, own);
    for (const { content } of own) if (isMessage(content)) add(content);
  };
  for (const { wires } of Object.values(methods)) {
    add(wires.request);
    add(wires.response);
  }
  for (const [typeUrl, table] of packed) add(table, typeUrl.slice(1));
  // A nested type needs its parent. The iterator also visits what is added on the way.
  for (const typeName of types.keys()) {
    const parent = parentOf(typeName);
    if (parent !== packageOf(typeName) && !types.has(parent)) types.set(parent, []);
  }
  return types;
}

function describeFile(
  file: string,
  parts: {
    readonly own: readonly string[];
    readonly types: Types;
    readonly services: ReadonlyMap<string, readonly MethodEntry[]>;
  },
): DescribedFile {
  const { own, types, services } = parts;
  const packageName = packageOf(own[0] ?? "");
  const used = own.flatMap((each) => [
    ...(types.get(each) ?? []).map(({ content }) => content).filter((one) => isMessage(one)),
    ...(services.get(each) ?? []).flatMap(([, { wires }]) => [wires.request, wires.response]),
  ]);
  const imports = [...new Set(used.map((table) => fileOf(table.name)))].filter(
    (each) => each !== file,
  );
  const encoded = fileWire.encode({
    name: file,
    package: packageName,
    dependency: imports,
    messageType: own
      .filter((each) => types.has(each) && parentOf(each) === packageName)
      .map((each) => describeMessage(each, types)),
    service: own.flatMap((each) => {
      const method = services.get(each)?.map(describeMethod);
      return method === undefined ? [] : [{ name: lastOf(each), method }];
    }),
    syntax: "proto3",
  });
  return { encoded, imports };
}

function describeMethod([path, { kind, wires }]: MethodEntry): MessageValue<typeof methodWire> {
  return {
    name: path.slice(path.lastIndexOf("/") + 1),
    inputType: `.${wires.request.name}`,
    outputType: `.${wires.response.name}`,
    clientStreaming: kind === "stream",
    serverStreaming: kind === "stream",
  };
}

/** Each enum is nested in the message that uses it, since the tables name few of them. */
function describeMessage(typeName: string, types: Types): Uint8Array {
  const enums = new Map<string, MessageValue<typeof enumWire>>();
  const field = (types.get(typeName) ?? []).map((each) => {
    const { number, content, enumNames } = each;
    const common = { name: each.name, number, label: each.isList ? repeatedLabel : optionalLabel };
    if (isMessage(content)) return { ...common, type: messageType, typeName: `.${content.name}` };
    if (enumNames === undefined) {
      const type = typeof content === "string" ? scalarTypes[content] : undefined;
      return { ...common, type: type ?? bytesType, typeName: "" };
    }
    const key = [...enumNames.values()].join();
    const described = enums.get(key) ?? describeEnum(each.property, enumNames);
    enums.set(key, described);
    return { ...common, type: enumType, typeName: `.${typeName}.${described.name}` };
  });
  const nestedType = [...types.keys()]
    .filter((each) => parentOf(each) === typeName)
    .map((each) => describeMessage(each, types));
  const enumTypes = [...enums.values()];
  return messageWire.encode({ name: lastOf(typeName), field, nestedType, enumType: enumTypes });
}

function describeEnum(
  property: string,
  names: ReadonlyMap<number, string>,
): MessageValue<typeof enumWire> {
  // proto3 needs zero as the first value.
  const all = new Map([[0, `${property.toUpperCase()}_UNSPECIFIED`], ...names]);
  return {
    name: property.charAt(0).toUpperCase() + property.slice(1),
    value: Array.from(all, ([number, valueName]) => ({ name: valueName, number: [number] })),
  };
}

/** The well-known types have the files that every client knows them by. */
function fileOf(symbol: string): string {
  const packageName = packageOf(symbol);
  const folder = packageName.replaceAll(".", "/");
  const isWellKnown = packageName === "google.protobuf";
  return isWellKnown ? `${folder}/${lastOf(symbol).toLowerCase()}.proto` : `${folder}.proto`;
}

/** A package's segments are in lower case. */
function packageOf(symbol: string): string {
  return symbol.replace(/\.[A-Z].*/, "");
}

function parentOf(symbol: string): string {
  return symbol.slice(0, symbol.lastIndexOf("."));
}

function lastOf(symbol: string): string {
  return symbol.slice(symbol.lastIndexOf(".") + 1);
}
