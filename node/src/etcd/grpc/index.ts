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
export { GrpcServer, type HttpExchange } from "./grpc-server.ts";
export { grpcLimits } from "./limits.ts";
export { timeoutMsFrom } from "./timeout.ts";
export { pieceBytes, type Decoder, type Transport } from "./transport.ts";
