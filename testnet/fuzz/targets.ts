export const targetNames = [
  "tx",
  "rpc",
  "websocket",
  "p2p",
  "wal",
  "genesis",
  "evidence",
  "ethereum",
  "etcd",
  "http2",
  "nested",
  "postgres",
] as const;

export type TargetName = (typeof targetNames)[number];

export function targetModule(name: TargetName): URL {
  return new URL(`targets/${name}.ts`, import.meta.url);
}

/** Heap limits for the targets that test memory use. */
export const heapMegabytes: Readonly<Record<string, number>> = {
  http2: 128,
  nested: 384,
  postgres: 128,
};
