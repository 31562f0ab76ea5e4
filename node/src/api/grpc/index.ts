/**
 * The gRPC server: calls, streams, deadlines, flow control and TLS. It knows no service.
 */
export type { GrpcCall } from "./call.ts";
export type { Authentication, Calls } from "./calls.ts";
export { renewableTls, TlsAcceptor, type TlsFiles, type TlsSettings } from "./certificates.ts";
export { GrpcServer } from "./grpc-server.ts";
export type { HttpExchange } from "./http-exchange.ts";
export { inSlices } from "./in-slices.ts";
export { grpcLimits } from "./limits.ts";
export {
  decoded,
  streaming,
  unary,
  type Caller,
  type Frames,
  type Method,
  type Methods,
  type StreamCall,
} from "./method.ts";
export { nextTurn } from "./next-turn.ts";
export { withReflection } from "./reflection.ts";
export { timeoutMsFrom } from "./timeout.ts";
export { pieceBytes, type Decoder, type Transport } from "./transport.ts";
