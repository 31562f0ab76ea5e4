/** Connects to the data API of a home's node, and gives advice if that fails. */
import { readFileSync } from "node:fs";
import { textFromFile } from "@pyralog/chain/base";
import { GrpcError, outcomeUnknownText, signedIn, type GrpcClientOptions } from "@pyralog/grpc";
import {
  CommandError,
  loadConfig,
  requireNodeHome,
  tcpAddressFromText,
  textFromTcpAddress,
  type Config,
} from "#config";
import { clientTls, type TlsFlags } from "./client-tls.ts";
import { refuseExternal } from "./refuse-external.ts";

const everywhere = /^(?:0\.0\.0\.0|::)$/;

export interface ClusterAccess extends TlsFlags {
  readonly home: string;
  readonly endpoint?: string | undefined;
  readonly user?: string | undefined;
  /** A file whose first line is the password of `user`. */
  readonly passwordFile?: string | undefined;
}

interface Asked extends ClusterAccess {
  /** Advice for when an external etcd keeps the data; it receives that etcd's endpoints. */
  readonly instead: (endpoints: string) => string;
}

/**
 * @throws CommandError `CLUSTER_UNREACHABLE`, `CLUSTER_REFUSED`, `PASSWORD_MISSING`,
 * `ENGINE_OUTSIDE`, `TLS_UNUSABLE`
 */
export async function askCluster<Value>(
  access: Asked,
  work: (server: GrpcClientOptions) => Promise<Value>,
): Promise<Value> {
  const { home, endpoint, user: name } = access;
  requireNodeHome(home);
  const config = loadConfig({ home, environment: process.env });
  if (endpoint === undefined) refuseExternal(config, access.instead);
  const server = serverOf(config, access);
  try {
    if (name === undefined) return await work(server);
    return await work(await signedIn(server, { name, password: passwordFrom(access) }));
  } catch (error) {
    throw explained(error, { server, home });
  }
}

function passwordFrom({ passwordFile }: ClusterAccess): string {
  try {
    const [password = ""] = textFromFile(readFileSync(passwordFile ?? "")).split(/\r\n|\r|\n/);
    return password;
  } catch (cause) {
    throw new CommandError({
      code: "PASSWORD_MISSING",
      message: "--user needs --password-file with a file whose first line is the password",
      cause,
    });
  }
}

function serverOf({ cluster }: Config, access: ClusterAccess): GrpcClientOptions {
  const { endpoint } = access;
  const [, scheme, written] = /^(?:(https?):\/\/)?(.*?)\/?$/s.exec(endpoint ?? "") ?? [];
  const named = endpoint === undefined ? undefined : tcpAddressFromText(written ?? "");
  const address =
    named === undefined ? cluster.listen : named.kind === "ok" ? named.value : undefined;
  if (address === undefined) {
    throw new CommandError({
      code: "CLUSTER_UNREACHABLE",
      message:
        endpoint === undefined
          ? "this node keeps no data: its cluster.laddr is empty"
          : `--endpoint ${endpoint} is not HOST:PORT`,
    });
  }
  const host = everywhere.test(address.host) ? "127.0.0.1" : address.host;
  const place = textFromTcpAddress({ host, port: address.port });
  const tls = clientTls(access, { home: cluster, scheme });
  return tls === undefined ? { url: `http://${place}` } : { url: `https://${place}`, tls };
}

function explained(
  error: unknown,
  { server, home }: { readonly server: GrpcClientOptions; readonly home: string },
): unknown {
  if (!(error instanceof GrpcError)) return error;
  if (error.code === "STOPPED") {
    const outcome = error.isOutcomeUnknown ? `; ${outcomeUnknownText}` : "";
    return new CommandError({
      code: "CLUSTER_UNREACHABLE",
      message:
        `no data is served at ${server.url} (${error.message}); start the node with ` +
        `\`pyralogd start --home ${home}\`, name its address with --endpoint, ` +
        `or check --cacert, --cert and --key${outcome}`,
      cause: error,
    });
  }
  return new CommandError({
    code: "CLUSTER_REFUSED",
    message: `${error.message}${remedyFor(error.message)}`,
    cause: error,
  });
}

function remedyFor(message: string): string {
  if (message.includes("in sync with leader")) {
    return (
      "; start it unless it runs, and try again when it has received the data. " +
      "If its log reports another history, stop it and run `pyralogd cluster reset` there"
    );
  }
  if (message.includes("member ID already exist")) {
    return (
      "; if it has lost its data, remove it first; " +
      "if it has moved, use `pyralogd cluster member update`"
    );
  }
  if (/request timed out$|no leader$/.test(message)) {
    return (
      "; start a majority of the members. If it is lost, stop this node: " +
      "`pyralogd backup` and `restore --replace` then need no other member"
    );
  }
  if (message.includes("too many learner")) {
    return "; promote or remove the one that learns, as `pyralogd cluster member list` shows it";
  }
  if (message.includes("user name is empty") || message.includes("permission")) {
    return "; the cluster has users: name one with --user and --password-file";
  }
  return "";
}
