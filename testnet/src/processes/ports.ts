import { connect, createServer } from "node:net";
import { NetworkError } from "./network-error.ts";
import { planNodes, portsOf, portsOfBlock, withSpareExplorerPort, type NodePlan } from "./plan.ts";

const blocksTried = 40;
const portMax = 65_535;

export interface FoundPorts {
  readonly basePort: number;
  /** The taken port that forced the whole block to move. */
  readonly taken?: number;
}

/** The wanted base, or the next one at which every port of the network is free. */
export async function findPorts(options: {
  readonly clusters: number;
  /** Machines per cluster; one unless given. */
  readonly nodes?: number;
  readonly basePort: number;
}): Promise<FoundPorts> {
  const { clusters, nodes = 1 } = options;
  let taken: number | undefined;
  for (let block = 0; block < blocksTried; block++) {
    const basePort = options.basePort + block * portsOfBlock(clusters * nodes);
    const busy = await firstTaken({ clusters, nodes, basePort });
    if (busy === undefined) return { basePort, ...(taken === undefined ? {} : { taken }) };
    taken ??= busy;
  }
  throw new NetworkError({
    code: "PORTS_TAKEN",
    message:
      `no free block of ports from ${options.basePort} on; ` +
      "stop what listens there, or name another start with --base-port",
    facts: { basePort: options.basePort },
  });
}

async function firstTaken(options: {
  readonly clusters: number;
  readonly nodes: number;
  readonly basePort: number;
}): Promise<number | undefined> {
  const ports = planNodes({ home: "", ...options }).flatMap(portsOf);
  const free = await Promise.all(ports.map(isPortFree));
  return ports.find((_, index) => free[index] !== true);
}

/** Moves the ports that other programs often have: Prometheus uses 9090, and PostgreSQL 5432. */
export async function withFreePorts<Plan extends NodePlan>(plan: Plan): Promise<Plan> {
  const moved = (await isPortFree(plan.explorerPort)) ? plan : withSpareExplorerPort(plan);
  return {
    ...moved,
    restPort: await freeFrom(plan.restPort),
    grpcPort: await freeFrom(plan.grpcPort),
    postgresPort: await freeFrom(plan.postgresPort),
  };
}

/** Stays below the next node's port. If all are taken, the node reports the first. */
async function freeFrom(first: number): Promise<number> {
  for (let port = first; port < first + portsOfBlock(1); port++) {
    if (await isPortFree(port)) return port;
  }
  return first;
}

export function isPortFree(port: number): Promise<boolean> {
  if (port > portMax) return Promise.resolve(false);
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen({ port, host: "127.0.0.1", exclusive: true }, () => {
      server.close(() => resolve(true));
    });
  });
}

export function isPortOpen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, "127.0.0.1");
    socket.once("connect", () => {
      socket.destroy();
      resolve(true);
    });
    socket.once("error", () => resolve(false));
  });
}
