/** gRPC server reflection, `v1` and `v1alpha`. It reveals only the schema, so it needs no user. */
import {
  byteStrings,
  int32,
  int32s,
  message,
  optional,
  repeated,
  string,
  type MessageValue,
} from "@pyralog/chain/codec";
import { statusCode } from "@pyralog/grpc";
import { describeMethods, type Descriptors, type Schema } from "./descriptors.ts";
import { streaming, type Method, type Methods } from "./method.ts";

// oxlint-disable-next-line typescript/explicit-function-return-type -- the tables give the type
function wiresOf(version: string) {
  const name = (type: string): string => `grpc.reflection.${version}.${type}`;
  const extension = { containingType: string(1), extensionNumber: int32(2) };
  const request = message(name("ServerReflectionRequest"), {
    host: string(1),
    fileByFilename: string(3),
    fileContainingSymbol: string(4),
    fileContainingExtension: optional(5, message(name("ExtensionRequest"), extension)),
    allExtensionNumbersOfType: string(6),
    listServices: string(7),
  });
  const files = { fileDescriptorProto: byteStrings(1) };
  const numbers = { baseTypeName: string(1), extensionNumber: int32s(2) };
  const services = { service: repeated(1, message(name("ServiceResponse"), { name: string(1) })) };
  const error = { errorCode: int32(1), errorMessage: string(2) };
  const response = message(name("ServerReflectionResponse"), {
    validHost: string(1),
    originalRequest: optional(2, request),
    fileDescriptorResponse: optional(4, message(name("FileDescriptorResponse"), files)),
    allExtensionNumbersResponse: optional(5, message(name("ExtensionNumberResponse"), numbers)),
    listServicesResponse: optional(6, message(name("ListServiceResponse"), services)),
    errorResponse: optional(7, message(name("ErrorResponse"), error)),
  });
  return { request, response };
}

type Request = MessageValue<ReturnType<typeof wiresOf>["request"]>;
type Answer = Partial<MessageValue<ReturnType<typeof wiresOf>["response"]>>;

/** Adds the reflection services to a port's methods. */
export function withReflection(methods: Methods, schema: Schema): Methods {
  const all: Record<string, Method> = { ...methods };
  let descriptors: Descriptors | undefined;
  for (const version of ["v1", "v1alpha"]) {
    const wires = wiresOf(version);
    const path = `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`;
    all[path] = streaming(wires, async (call) => {
      descriptors ??= describeMethods(all, schema);
      for (let asked = await call.receive(); asked !== undefined; asked = await call.receive()) {
        const echo = { validHost: asked.host, originalRequest: asked };
        await call.send({ ...wires.response.empty(), ...echo, ...answer(asked, descriptors) });
      }
    });
  }
  return all;
}

function answer(request: Request, descriptors: Descriptors): Answer {
  const { fileByFilename, fileContainingSymbol: symbol, allExtensionNumbersOfType } = request;
  const { symbols, services } = descriptors;
  if (fileByFilename !== "") return fileAnswer(fileByFilename, descriptors);
  if (symbol !== "") {
    const file = symbols.get(symbol);
    return file === undefined ? notFound(`symbol ${symbol}`) : fileAnswer(file, descriptors);
  }
  if (request.fileContainingExtension !== undefined) return notFound("extension");
  const baseTypeName = allExtensionNumbersOfType;
  if (baseTypeName === "") {
    // Clients send `list_services` as an empty string, which decodes like an absent one.
    return { listServicesResponse: { service: services.map((name) => ({ name })) } };
  }
  if (!symbols.has(baseTypeName)) return notFound(`type ${baseTypeName}`);
  return { allExtensionNumbersResponse: { baseTypeName, extensionNumber: [] } };
}

/** The file first, then all that it imports, directly or not. */
function fileAnswer(first: string, { files }: Descriptors): Answer {
  const names = new Set([first]);
  const fileDescriptorProto: Uint8Array[] = [];
  for (const name of names) {
    const file = files.get(name);
    if (file === undefined) return notFound(`file ${name}`);
    fileDescriptorProto.push(file.encoded);
    for (const imported of file.imports) names.add(imported);
  }
  return { fileDescriptorResponse: { fileDescriptorProto } };
}

function notFound(what: string): Answer {
  const errorMessage = `${what.slice(0, 200)} not found`;
  return { errorResponse: { errorCode: statusCode.notFound, errorMessage } };
}
