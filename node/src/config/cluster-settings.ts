import { ok, refused } from "@pyralog/chain/base";
import { bootstrapSettings } from "./bootstrap/bootstrap-settings.ts";
import type { ClusterConfig, Config } from "./config.ts";
import { endpointFromText, etcdSettings } from "./etcd-settings.ts";
import { count, duration, flag, text, texts, type ReadSetting, type Setting } from "./setting.ts";
import {
  hostNameFromText,
  peersFromText,
  tcpAddressFromText,
  tcpAddressOrNoneFromText,
} from "./values.ts";

const place = { file: "config.toml", section: "cluster" } as const;
/** If a default port is taken, the node starts without that listener. */
const [dataPort, peerPort] = [2_379, 2_380];
const gibibyte = 1024 ** 3;

/** The default token without a chain. It lets a cluster join a chain one member at a time. */
export const tokenWithoutChain = "standalone";

const fixedQuota = count("quota_bytes", {
  initial: 2 * gibibyte,
  about: "Storage quota in bytes; 0, as in a new home, is a quarter of the disk.",
  min: 16 * 1024 * 1024,
});
const quotaSetting: Setting<number> = {
  ...fixedQuota,
  wanted: `${fixedQuota.wanted}, or 0 for a share of the disk`,
  parse: (raw) => (raw === 0 ? ok(0) : fixedQuota.parse(raw)),
};

const joinSetting = flag("join", {
  initial: false,
  about: "Whether this node joins an existing cluster.",
});

const tokenSetting = text("token", {
  initial: "",
  about: "A name that all members of the cluster share; empty is the chain id.",
  wanted: `write up to 50 letters, digits, dots and hyphens, such as "${tokenWithoutChain}"`,
  parse: (written) => (/^[\w.-]{0,50}$/.test(written) ? ok(written) : refused("is not a name")),
});

export function cluster(read: ReadSetting): ClusterConfig {
  return {
    engine: read(
      place,
      text<ClusterConfig["engine"]>("engine", {
        initial: "embedded",
        about: "Where the data is stored: embedded (in the nodes) or etcd (an external etcd).",
        wanted: 'write "embedded" or "etcd"',
        parse: (written) =>
          written === "embedded" || written === "etcd" ? ok(written) : refused("is no engine"),
      }),
    ),
    listen: read(
      place,
      text("laddr", {
        initial: `tcp://127.0.0.1:${dataPort}`,
        about: "Listen address for the etcd API; empty disables it.",
        wanted: 'write an address such as "tcp://127.0.0.1:2379", or "" for none',
        parse: tcpAddressOrNoneFromText,
      }),
    ),
    peerListen: read(
      place,
      text("peer_laddr", {
        initial: `tcp://127.0.0.1:${peerPort}`,
        about: "Listen address for the cluster's other members.",
        wanted: 'write an address such as "tcp://127.0.0.1:2380"',
        parse: tcpAddressFromText,
      }),
    ),
    members: read(
      place,
      text("members", {
        initial: "",
        about: "All members of a multi-node cluster: NODE_ID@HOST:PORT, separated by commas.",
        wanted: 'write "NODE_ID@HOST:PORT,…" with what `pyralogd show-node-id` prints there',
        parse: peersFromText,
      }),
    ),
    joins: read(place, joinSetting),
    token: read(place, tokenSetting),
    ...sizes(read),
    ...publicNames(read),
    ...acrossLimits(read),
    anchorIntervalMs: read(
      place,
      duration("anchor_interval", {
        initial: "1m",
        about: 'How often changed history logs are anchored on the chain; "0s" is never.',
        minMs: 0,
      }),
    ),
    ...tlsFiles(read),
    etcd: etcdSettings(read, place),
    bootstrap: bootstrapSettings(read),
  };
}

function sizes(read: ReadSetting): Pick<ClusterConfig, "quotaBytes" | "cacheBytes"> {
  return {
    quotaBytes: read(place, quotaSetting),
    cacheBytes: read(
      place,
      count("cache_bytes", {
        initial: 64 * 1024 * 1024,
        about: "Memory in bytes for the key index and values; at most a third of the memory.",
        min: 4096,
      }),
    ),
  };
}

function publicNames(read: ReadSetting): Pick<ClusterConfig, "clientUrls" | "hostNames"> {
  return {
    clientUrls: read(
      place,
      texts("advertise_client_urls", {
        initial: [],
        about: "Client URLs advertised in the member list, if not laddr.",
        wanted: 'write a list of URLs, such as ["https://db1.example.com:2379"]',
        parse: endpointFromText,
      }),
    ),
    hostNames: read(
      place,
      texts("allowed_hosts", {
        initial: [],
        about: 'Further names that HTTP clients without TLS may use for this node; "*" is any.',
        wanted: 'write a list of names without scheme and port, such as ["db.example.com"]',
        parse: hostNameFromText,
      }),
    ),
  };
}

function acrossLimits(
  read: ReadSetting,
): Pick<ClusterConfig, "operator" | "deadlineHeightsMax" | "accountKeysMax"> {
  return {
    operator: read(
      place,
      text("operator", {
        initial: "",
        about: "The cluster's operator (pyrvaloper…), if several clusters name this node's agent.",
        wanted: "write the address that `pyralog cluster list` shows, or nothing",
        parse: ok,
      }),
    ),
    deadlineHeightsMax: read(
      place,
      count("deadline_heights_max", {
        initial: 200,
        about: "Maximum heights for which a cross-cluster transaction may lock keys.",
        min: 1,
      }),
    ),
    accountKeysMax: read(
      place,
      count("account_keys_max", {
        initial: 1_000,
        about: "Maximum keys locked at a time by one account's cross-cluster transactions.",
        min: 1,
        max: 1_000_000_000,
      }),
    ),
  };
}

function tlsFiles(read: ReadSetting): Pick<ClusterConfig, "certFile" | "keyFile" | "clientCaFile"> {
  const path = (name: string, about: string): string =>
    read(place, text(name, { initial: "", about, wanted: "write a path, or nothing", parse: ok }));
  return {
    certFile: path("cert_file", "TLS certificate of the etcd API (PEM); empty disables TLS."),
    keyFile: path("key_file", "Private key of that certificate."),
    clientCaFile: path("client_ca_file", "CA that must have signed client certificates."),
  };
}

export function isClusterUntouched(config: Config): boolean {
  const { engine, listen, peerListen } = config.cluster;
  return engine === "embedded" && listen?.port === dataPort && peerListen.port === peerPort;
}
