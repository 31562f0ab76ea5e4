/** Every setting of both files, section by section, in the order in which they are written. */
import { ok, refused } from "@pyralog/chain/base";
import { backup } from "./backup-settings.ts";
import { chain } from "./chain/chain-settings.ts";
import { consensus } from "./chain/consensus-settings.ts";
import { cluster } from "./cluster-settings.ts";
import type { Config } from "./config.ts";
import { cosmos, cosmosAbout } from "./listeners/cosmos-settings.ts";
import { ethereum } from "./listeners/ethereum-settings.ts";
import { explorer } from "./explorer-settings.ts";
import { sql } from "./listeners/sql-settings.ts";
import { federation, modeSetting } from "./federation-settings.ts";
import { keyPasswordSetting } from "./key-encryption.ts";
import { originSettings } from "./listeners/origin-settings.ts";
import { stampSettings } from "./listeners/stamp-settings.ts";
import { rollup } from "./rollup-settings.ts";
import {
  count,
  duration,
  flag,
  initialOf,
  text,
  texts,
  type Place,
  type ReadSetting,
  type Setting,
} from "./setting.ts";
import { snapshots, stateSync } from "./state-sync-settings.ts";
import {
  gasPricesFromConfig,
  hostNameFromText,
  logFormatFromText,
  logLevelsFromText,
  peersFromText,
  tcpAddressFromText,
  tcpAddressOrNoneFromText,
  type TcpAddress,
} from "./values.ts";

type Values = Omit<Config, "paths" | "origins">;

/** Asks `read` for each setting once. The order of the calls is the order in the files. */
export function readSettings(read: ReadSetting): Values {
  return {
    general: general(read),
    rpc: rpc(read),
    ethereum: ethereum(read),
    cosmos: cosmos(read),
    explorer: explorer(read),
    p2p: p2p(read),
    mempool: mempool(read),
    stateSync: stateSync(read),
    consensus: consensus(read),
    cluster: cluster(read),
    // Must follow `cluster`: scripts for earlier releases replace the first `engine` in the file.
    chain: chain(read),
    federation: federation(read),
    sql: sql(read),
    backup: backup(read),
    rollup: rollup(read),
    instrumentation: instrumentation(read),
    app: app(read),
    state: state(read),
    snapshots: snapshots(read),
  };
}

export interface SettingListed {
  readonly place: Place;
  readonly setting: Setting<unknown>;
}

export function settingsListed(): readonly SettingListed[] {
  const listed: SettingListed[] = [];
  readSettings((place, setting) => {
    listed.push({ place, setting });
    return initialOf(setting);
  });
  return listed;
}

/** The comment above each section in the file. */
export const sectionAbout: Readonly<Record<string, string>> = {
  bootstrap: "Forming the cluster from a list of names, without `member add`.",
  chain: "The consensus engine.",
  rpc: "The chain's JSON-RPC server: POST, GET and WebSocket.",
  ethereum: "The Ethereum JSON-RPC server.",
  ...cosmosAbout,
  explorer: "The explorer: a web application for the chain and the cluster.",
  p2p: "Connections to the chain's other nodes.",
  mempool: "Pending transactions. These limits apply to this node only.",
  consensus: "Consensus timeouts. All validators should use the same values.",
  cluster: "The cluster's key-value store and its etcd API.",
  federation: "Discovery of other clusters, and replication between them.",
  sql: "Read-only SQL over the cluster's records, on the data port and for PostgreSQL's clients.",
  backup: "Continuous backup of the cluster's records. Give every member the same settings.",
  rollup: "The rollup's sequencer.",
  instrumentation: "Prometheus metrics, under CometBFT's names.",
  state: "Retention of historical state.",
  statesync: "Joining the chain from a snapshot, verified by a light client.",
  "state-sync": "Snapshots that this node serves to joining nodes.",
};

function general(read: ReadSetting): Values["general"] {
  const place = { file: "config.toml", section: "" } as const;
  return {
    moniker: read(
      place,
      text("moniker", {
        initial: "node",
        about: "The node's display name; it need not be unique.",
        wanted: 'write a name of 1 to 70 printable characters, such as "c0n0"',
        parse: (written) =>
          /^[\x20-\x7e]{1,70}$/.test(written) ? ok(written) : refused("is not a name"),
      }),
    ),
    mode: read(place, modeSetting),
    logLevels: read(
      place,
      text("log_level", {
        initial: "info",
        about:
          "debug, info, warn, error or none; per component, as consensus:debug,p2p:warn,*:info.",
        wanted: 'write a level such as "info" or "consensus:debug,*:info"',
        parse: logLevelsFromText,
      }),
    ),
    logFormat: read(
      place,
      text("log_format", {
        initial: "auto",
        about: "plain or json; auto is plain on a terminal and json elsewhere.",
        wanted: 'write "auto", "plain" or "json"',
        parse: logFormatFromText,
      }),
    ),
    keyPasswordFile: read(place, keyPasswordSetting),
  };
}

function rpc(read: ReadSetting): Values["rpc"] {
  const place = { file: "config.toml", section: "rpc" } as const;
  return { ...rpcListener(read, place), ...rpcLimits(read, place) };
}

type RpcListener = Pick<
  Values["rpc"],
  "listen" | "hostNames" | "corsAllowedOrigins" | "websocketAllowedOrigins"
>;

function rpcListener(read: ReadSetting, place: Place): RpcListener {
  return {
    listen: read(place, address("laddr", { port: 26_657, about: "Listen address for clients." })),
    hostNames: read(
      place,
      texts("allowed_hosts", {
        initial: [],
        about: 'Host names that a proxy may forward to a loopback laddr; "*" is any.',
        wanted: 'write a list of names without scheme and port, such as ["rpc.example.com"]',
        parse: hostNameFromText,
      }),
    ),
    ...originSettings(read, { place, cors: [] }),
  };
}

function rpcLimits(read: ReadSetting, place: Place): Omit<Values["rpc"], keyof RpcListener> {
  return {
    subscriptionClientsMax: read(
      place,
      count("max_subscription_clients", {
        initial: 100,
        about: "Maximum WebSocket clients with subscriptions.",
      }),
    ),
    subscriptionsPerClientMax: read(
      place,
      count("max_subscriptions_per_client", {
        initial: 5,
        about: "Maximum subscriptions per client.",
      }),
    ),
    broadcastCommitTimeoutMs: read(
      place,
      duration("timeout_broadcast_tx_commit", {
        initial: "10s",
        about: "How long broadcast_tx_commit waits for the block.",
        minMs: 1,
      }),
    ),
    batchRequestsMax: read(
      place,
      count("max_request_batch_size", {
        initial: 100,
        about: "Maximum requests per batch.",
        min: 1,
      }),
    ),
    bodyBytesMax: read(
      place,
      count("max_body_bytes", {
        initial: 1_000_000,
        about: "Maximum request size in bytes.",
        min: 1,
        max: 16 * 1024 * 1024,
      }),
    ),
    stamps: stampSettings(read, {
      place,
      prefix: "stamp",
      what: "request",
      requestsPerSecond: 100,
    }),
  };
}

function p2p(read: ReadSetting): Values["p2p"] {
  const place = { file: "config.toml", section: "p2p" } as const;
  return {
    listen: read(place, address("laddr", { port: 26_656, about: "Listen address for peers." })),
    external: read(
      place,
      text<TcpAddress | undefined>("external_address", {
        initial: "",
        about: "Address advertised to peers, if not laddr.",
        wanted: 'write "HOST:PORT", or "" for none',
        parse: tcpAddressOrNoneFromText,
      }),
    ),
    persistentPeers: read(
      place,
      text("persistent_peers", {
        initial: "",
        about: "Peers to stay connected to: NODE_ID@HOST:PORT, separated by commas.",
        wanted: 'write "NODE_ID@HOST:PORT,…" with what `pyralogd show-node-id` prints there',
        parse: peersFromText,
      }),
    ),
    inboundPeersMax: read(
      place,
      count("max_num_inbound_peers", {
        initial: 40,
        about: "Maximum inbound peers.",
        max: 64,
      }),
    ),
    outboundPeersMax: read(
      place,
      count("max_num_outbound_peers", { initial: 10, about: "Maximum discovered peers to dial." }),
    ),
    pex: read(
      place,
      flag("pex", {
        initial: true,
        about: "Whether discovery advertises this node as a peer, and finds peers for it.",
      }),
    ),
  };
}

function mempool(read: ReadSetting): Values["mempool"] {
  const place = { file: "config.toml", section: "mempool" } as const;
  return {
    txsMax: read(
      place,
      count("size", { initial: 5000, about: "Maximum transactions.", min: 1, max: 8192 }),
    ),
    bytesMax: read(
      place,
      count("max_txs_bytes", {
        initial: 16_777_216,
        about: "Maximum total size in bytes. Larger values are capped at 16777216.",
        min: 1,
      }),
    ),
    txBytesMax: read(
      place,
      count("max_tx_bytes", {
        initial: 1_048_576,
        about: "Maximum size of a transaction in bytes.",
        min: 1,
        max: 1_048_576,
      }),
    ),
    cacheSize: read(
      place,
      count("cache_size", { initial: 10_000, about: "Size of the cache of seen transactions." }),
    ),
    txsPerSenderMax: read(
      place,
      count("max_txs_per_sender", {
        initial: 1000,
        about: "Maximum pending transactions per account.",
        min: 1,
      }),
    ),
    recheck: read(
      place,
      flag("recheck", { initial: true, about: "Recheck pending transactions after each block." }),
    ),
  };
}

function instrumentation(read: ReadSetting): Values["instrumentation"] {
  const place = { file: "config.toml", section: "instrumentation" } as const;
  return {
    prometheus: read(place, flag("prometheus", { initial: true, about: "Serve /metrics." })),
    listen: read(
      place,
      address("prometheus_listen_addr", { port: 26_660, about: "Listen address for metrics." }),
    ),
    namespace: read(
      place,
      text("namespace", {
        initial: "cometbft",
        about: "Prefix of metric names.",
        wanted: 'write letters, digits and _, such as "cometbft"',
        parse: (written) =>
          /^[a-zA-Z_][a-zA-Z0-9_]*$/.test(written) ? ok(written) : refused("is not a name"),
      }),
    ),
  };
}

function app(read: ReadSetting): Values["app"] {
  const place = { file: "app.toml", section: "" } as const;
  return {
    gasPricesMin: read(
      place,
      text("minimum-gas-prices", {
        initial: "1000000000apyr",
        about: "Minimum gas price for admission to this node's mempool.",
        wanted: 'write a price such as "1000000000apyr", or "" for none',
        parse: gasPricesFromConfig,
      }),
    ),
    blocksKeptMin: read(
      place,
      count("min-retain-blocks", {
        initial: 0,
        about: "Blocks to retain, besides those within the evidence age; 0 retains all.",
      }),
    ),
  };
}

function state(read: ReadSetting): Values["state"] {
  const place = { file: "app.toml", section: "state" } as const;
  return {
    versionsMax: read(
      place,
      count("versions", {
        initial: 100,
        about: "Number of heights whose state can be queried and proved.",
        min: 2,
        max: 100_000,
      }),
    ),
  };
}

function address(
  name: string,
  options: { readonly port: number; readonly about: string },
): Setting<TcpAddress> {
  const initial = `tcp://127.0.0.1:${options.port}`;
  return text(name, {
    initial,
    about: options.about,
    wanted: `write an address such as "${initial}"`,
    parse: tcpAddressFromText,
  });
}
