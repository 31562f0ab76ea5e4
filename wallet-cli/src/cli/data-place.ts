/** The flags of every command that talks to a data port, named as `etcdctl` names them. */
import { Option, type Command } from "commander";
import type { DataPlace } from "@pyralog/sdk/data";
import { givenIn, type OwnOptions } from "./run.ts";

export const connectionGroup = "Connection flags, for commands that use a cluster's data port:";
export const connectionFlags = [
  ["--endpoint <host:port>", "the cluster (default: the local network's c0)"],
  ["--cacert <file>", "use TLS, and verify the server with this CA certificate"],
  ["--cert <file>", "use TLS, and present this client certificate"],
  ["--key <file>", "the private key of --cert"],
  ["--user <name>", "a user of the cluster; prompts for the password"],
] as const;

export function atPlace(command: Command): Command {
  return withFlags(command, connectionFlags);
}

/** Adds the connection flags except `--endpoint`. */
export function withAccess(command: Command): Command {
  return withFlags(command, connectionFlags.slice(1));
}

function withFlags(command: Command, flags: readonly (readonly [string, string])[]): Command {
  for (const flag of flags) command.addOption(new Option(...flag).helpGroup(connectionGroup));
  return command;
}

export function placeIn(own: OwnOptions): DataPlace {
  return {
    endpoint: givenIn(own["endpoint"]),
    caFile: givenIn(own["cacert"]),
    certFile: givenIn(own["cert"]),
    keyFile: givenIn(own["key"]),
    user: givenIn(own["user"]),
  };
}

/** For a command that also signs, so that `--password-file` is the key's. */
export function atCluster(command: Command): Command {
  return atPlace(command).option(
    "--user-password-file <file>",
    "the password of --user, if it is not the key's",
  );
}

export function clusterIn(own: OwnOptions): DataPlace {
  return { ...placeIn(own), passwordFile: givenIn(own["userPasswordFile"]) };
}
