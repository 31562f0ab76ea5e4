/** What `network.json` of a local network in the home tells the wallet. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { parseJson, readInputFile } from "./json-input.ts";

export interface LocalNetwork {
  readonly rpc: string;
  readonly prefix: string;
  /** Where the first cluster's data is; networks of earlier versions had none. */
  readonly etcd: string | undefined;
}

/** Nothing where the home holds no local network. */
export function findLocalNetwork(home: string): LocalNetwork | undefined {
  const path = join(home, "network.json");
  if (!existsSync(path)) return undefined;
  const json = parseJson(readInputFile(path), path);
  const rpc = at(json, ["clusters", "0", "nodes", "0", "rpc"]);
  const prefix = at(json, ["prefix"]);
  if (typeof rpc !== "string" || typeof prefix !== "string") return undefined;
  const etcd = at(json, ["clusters", "0", "nodes", "0", "etcd"]);
  return { rpc, prefix, etcd: typeof etcd === "string" ? etcd : undefined };
}

function at(value: unknown, names: readonly string[]): unknown {
  let inner = value;
  for (const name of names) {
    inner = typeof inner === "object" && inner !== null ? Reflect.get(inner, name) : undefined;
  }
  return inner;
}
