/** `pyralogd cometbft configure`: writes the home of the CometBFT that drives this node. */
import type { Command } from "commander";
import {
  cometbftHome,
  cometbftNodeId,
  CommandError,
  loadConfig,
  loadNodeKey,
  orThrow,
  requireNodeHome,
  saveCometbftHome,
} from "#config";
import { shellLine } from "../shell-line.ts";

interface Flags {
  readonly signer?: string;
  readonly signFromHeight?: string;
  readonly json?: boolean;
}

export function defineCometbft(
  program: Command,
  { home, print }: { readonly home: () => string; readonly print: (text: string) => void },
): void {
  program
    .command("cometbft")
    .description('set up the CometBFT of a node with chain.engine = "cometbft"')
    .command("configure")
    .description("write CometBFT's home from the node's settings; run it again when they change")
    .option(
      "--signer <signer>",
      "file (default), none, or a remote signer's tcp:// or unix:// address",
    )
    .option("--sign-from-height <height>", "after a restore: the first height that the key signs")
    .option("--json", "print one JSON object")
    .action((flags: Flags) => print(configure(home(), flags)));
}

/** @throws CommandError, ConfigError; nothing is written then. */
function configure(home: string, flags: Flags): string {
  requireNodeHome(home);
  const config = loadConfig({ home, environment: process.env });
  const { signer: wanted, signFromHeight: from } = flags;
  if (config.chain.engine !== "cometbft" || config.general.mode !== "network") {
    refuse('this node needs mode = "network" and `pyralogd config set chain.engine cometbft`');
  }
  if (wanted !== undefined && !/^(?:file|none|tcp:\/\/\S+:\d+|unix:\/\/\S+)$/.test(wanted)) {
    refuse(`--signer ${wanted}: write file, none, or an address such as tcp://127.0.0.1:26661`);
  }
  if (from !== undefined && !/^[1-9]\d{0,17}$/.test(from)) {
    refuse(`--sign-from-height ${from}: write a height above the chain's`);
  }
  const nodeId = cometbftNodeId(orThrow(loadNodeKey(config.paths.nodeKey)).peerId);
  const signFromHeight = from === undefined ? undefined : BigInt(from);
  const signer = saveCometbftHome(config, { signer: wanted, signFromHeight });
  const made = cometbftHome(home);
  if (flags.json === true) return JSON.stringify({ home: made, nodeId, signer });
  return [
    `home        ${made}`,
    `node id     ${nodeId}`,
    `signer      ${signer}`,
    `start both: ${shellLine(["pyralogd", "start", "--home", home])}`,
    `            ${shellLine(["cometbft", "start", "--home", made])}`,
  ].join("\n");
}

function refuse(message: string): never {
  throw new CommandError({ code: "ARGUMENT_INVALID", message });
}
