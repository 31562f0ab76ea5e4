/** Cosmos REST and gRPC, over one list of methods. */
import { GrpcServer, withReflection, type Method } from "#api/grpc";
import { rpcLimits, type RpcServer } from "#api/http";
import { createNetwork } from "#validator/app";
import type { ChainAccess } from "#validator/engine";
import { dialect, packedTypes } from "./gateway-json.ts";
import { cosmosMethods, heightHeader, type CosmosMethod } from "./methods.ts";
import { assertFewItems } from "./request-items.ts";
import { createRestServer, type RestParts } from "./rest-server.ts";
import { statusOf } from "./status.ts";

interface CosmosServers {
  rest(settings: RestParts["settings"]): RpcServer;
  grpc(settings: Pick<RestParts["settings"], "listen" | "bodyBytesMax">): RpcServer;
}

/** Serves the latest modules' methods. Those of a module the chain lacks return `UNIMPLEMENTED`. */
export function cosmosServers(
  chain: ChainAccess,
  world: Pick<RestParts, "held" | "clock" | "timers" | "log">,
): CosmosServers {
  const network = createNetwork();
  const { modules } = network.compose(network.versionsNewest);
  const methods = cosmosMethods(chain, modules);
  const packed = packedTypes(modules);
  return {
    rest: (settings) =>
      createRestServer({ ...world, methods, known: (typeUrl) => packed.get(typeUrl), settings }),
    grpc({ listen, bodyBytesMax }) {
      const served = Object.fromEntries(methods.map((method) => [method.path, grpcMethod(method)]));
      const server = new GrpcServer({
        ...listen,
        methods: withReflection(served, { fields: dialect.fields, packed }),
        messageBytesMax: bodyBytesMax,
        connectionsMax: rpcLimits.connectionsMax,
        reword: (message) => message.replace(/^etcdserver: /, ""),
        log: world.log,
        statusOf,
      });
      const start = async (): Promise<number> => {
        await server.listen();
        return server.address.port;
      };
      return { start, stop: () => server.close() };
    },
  };
}

function grpcMethod(method: CosmosMethod): Method {
  return {
    kind: "unary",
    wires: method.wires,
    isRepeatable: () => !method.path.endsWith("/BroadcastTx"),
    async answer(request, caller) {
      assertFewItems(method.wires.request, request);
      const asked = caller.header(heightHeader);
      const client = caller.remoteAddress ?? "";
      const { response, height } = await method.answer({ request, height: asked, client });
      caller.setHeader(heightHeader, height.toString());
      return response;
    },
  };
}
