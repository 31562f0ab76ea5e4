/** The flags of every command that talks to a data port, named as `etcdctl` names them. */
import type { Command } from "commander";
import type { DataPlace } from "#commands";
import { givenIn, type OwnOptions } from "./run.ts";

export function atPlace(command: Command): Command {
  return withAccess(
    command.option("--endpoint <host:port>", "the cluster (default: the local network's c0)"),
  );
}

export function withAccess(command: Command): Command {
  return command
    .option("--cacert <file>", "use TLS, and verify the server with this CA certificate")
    .option("--cert <file>", "use TLS, and present this client certificate")
    .option("--key <file>", "the private key of --cert")
    .option("--user <name>", "a user of the cluster; prompts for the password");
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
