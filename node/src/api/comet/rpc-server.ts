/**
 * The listener that clients of the chain talk to: JSON-RPC over POST, methods as paths, WebSocket,
 * and the two health checks. It decides nothing; every answer is the backend's.
 */
import { noMetrics, type Clock, type Log, type Metrics, type Timers } from "#ports";
import type { RpcBackend } from "./backend.ts";
import { Dispatcher } from "./dispatcher.ts";
import { replyToFrame } from "./frame.ts";
import {
  createListener,
  ClientMemory,
  limits,
  WebSocketHandler,
  type RpcServer,
  type RpcSettings,
} from "#api/http";
import { HttpHandler } from "./http-handler.ts";
import { rollupMethods, type AskSequencer } from "./rollup-methods.ts";
import { createRoutes } from "./routes.ts";
import { Subscriptions } from "./subscriptions.ts";

export interface RpcServerOptions {
  readonly backend: RpcBackend;
  readonly settings: RpcSettings;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  readonly metrics?: Metrics;
  /** Where several listeners of one node share their limits. */
  readonly held?: ClientMemory;
  /** Without it, only CometBFT's methods are served. */
  readonly sequencer?: AskSequencer | undefined;
}

export function createRpcServer(options: RpcServerOptions): RpcServer {
  const { backend, settings, clock, timers, log, metrics = noMetrics } = options;
  const { held = new ClientMemory() } = options;
  const subscriptions = new Subscriptions({
    node: backend.node,
    timers,
    limits: { ...settings, queryBytesMax: limits.queryBytesMax },
  });
  const comet = createRoutes({
    backend,
    subscriptions,
    timers,
    queryBytesMax: limits.queryBytesMax,
    broadcastCommitTimeoutMs: settings.broadcastCommitTimeoutMs,
  });
  const rollup = options.sequencer === undefined ? {} : rollupMethods(options.sequencer);
  const routes = new Map([...comet, ...Object.entries(rollup)]);
  const dispatcher = new Dispatcher({ routes, clock, log, metrics });
  const http = new HttpHandler({ backend, dispatcher, settings, held, clock, timers });
  const world = { held, clock, timers, log };
  const sockets = new WebSocketHandler({
    ...world,
    replyTo: (text, client) => replyToFrame(dispatcher, { text, client }),
    left: (client) => subscriptions.drop(client),
    bodyBytesMax: settings.bodyBytesMax,
  });
  const server = createListener({ ...world, settings, http, sockets, socketPath: "/websocket" });
  return {
    start: () => server.start(),
    stop: () => {
      subscriptions.stop();
      return server.stop();
    },
  };
}
