export type { GrpcCall } from "./call.ts";
export type { Calls } from "./calls.ts";
export type { TlsFiles, TlsSettings } from "./certificates.ts";
export {
  type Caller,
  type Method,
  type Methods,
  streaming,
  type StreamCall,
  unary,
} from "./method.ts";
export { GrpcClient, type GrpcClientOptions, type GrpcMethod } from "./grpc-client.ts";
export { GrpcServer, type HttpExchange } from "./grpc-server.ts";
export { tooLarge } from "./message-reader.ts";
export { GrpcError, statusCode, statusName, textWithStatus, type Status } from "./status.ts";
export { grpcLimits } from "./limits.ts";
export { timeoutMsFrom } from "./timeout.ts";
export { pieceBytes, type Decoder, type Transport } from "./transport.ts";
