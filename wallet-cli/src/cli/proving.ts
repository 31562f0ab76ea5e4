import type { Command } from "commander";
import { givenIn, run, textOf } from "./run.ts";

const ceremonyHelp = `
Participants pass the folder on, and each publishes the hash that is printed:
  pyralog ceremony init keys --circuit joinsplit
  pyralog ceremony contribute keys --name alice
  pyralog ceremony finalize keys                  closes phase 1
  pyralog ceremony contribute keys --name alice
  pyralog ceremony finalize keys --url https://…  closes phase 2
  pyralog gov propose keys/proposal.json --from alice`;

const batchSizeOption = ["--batch-size <n>", "operations in a rollup batch (default: 3)"] as const;
const beaconLimitOption = [
  "--beacon-limit <n>",
  "verify a file's beacons only if they take at most 2^n hashes (default: 22)",
] as const;
const expectedOption = [
  "--circuit <name>",
  "refuse any other circuit than this: joinsplit, rollup, or your own copy of the .circom file",
] as const;

export function defineCeremony(ceremony: Command): void {
  ceremony.addHelpText("after", ceremonyHelp);
  ceremony
    .command("init <folder>")
    .description("start a ceremony in a new folder")
    .option(
      "--circuit <name>",
      "joinsplit (the shielded pool's), rollup, or your own .circom file",
      "joinsplit",
    )
    .option(...batchSizeOption)
    .option(...beaconLimitOption)
    .option("--phase1 <file>", "start at phase 2, from a public powers-of-tau file")
    .action(
      run(({ commands, context, args: [folder = ""], own }) =>
        commands.initCeremony(context, {
          ...folderIn(folder, own),
          circuit: textOf(own["circuit"]),
          batchSize: givenIn(own["batchSize"]),
          phase1: givenIn(own["phase1"]),
        }),
      ),
    );
  ceremony
    .command("contribute <folder>")
    .description("verify the folder, and add your randomness to the open phase")
    .option("--name <text>", "your name in the transcript", "anonymous")
    .option(...expectedOption)
    .option(...batchSizeOption)
    .option(...beaconLimitOption)
    .action(
      run(({ commands, context, args: [folder = ""], own }) =>
        commands.contributeToCeremony(context, {
          ...folderIn(folder, own),
          name: textOf(own["name"]),
          ...circuitIn(own),
        }),
      ),
    );
  ceremony
    .command("verify <folder>")
    .description("verify all files, and list the contributions and the key's id")
    .option(...expectedOption)
    .option(...batchSizeOption)
    .option(...beaconLimitOption)
    .action(
      run(({ commands, context, args: [folder = ""], own }) =>
        commands.verifyCeremony(context, { ...folderIn(folder, own), ...circuitIn(own) }),
      ),
    );
  defineFinalize(ceremony);
}

type Own = Readonly<Record<string, Parameters<typeof givenIn>[0]>>;

function folderIn(folder: string, own: Own): { folder: string; beaconLimit: string | undefined } {
  return { folder, beaconLimit: givenIn(own["beaconLimit"]) };
}

function circuitIn(own: Own): Record<"circuit" | "batchSize", string | undefined> {
  return { circuit: givenIn(own["circuit"]), batchSize: givenIn(own["batchSize"]) };
}

function defineFinalize(ceremony: Command): void {
  ceremony
    .command("finalize <folder>")
    .description("verify and close the open phase; after phase 2, write the keys and the proposal")
    .option("--beacon <hex>", "a public random value to mix in last, such as a block hash")
    .option("--url <url>", "where wallets will download the proving key")
    .option("--key-only", "for a rollup: propose the key without opening a new rollup")
    .option(...beaconLimitOption)
    .action(
      run(({ commands, context, args: [folder = ""], own }) =>
        commands.finalizeCeremony(context, {
          ...folderIn(folder, own),
          beacon: givenIn(own["beacon"]),
          url: givenIn(own["url"]),
          keyOnly: own["keyOnly"] === true,
        }),
      ),
    );
}

export function defineProver(prover: Command): void {
  prover
    .command("build [prover]")
    .description(
      "build the native provers, which are several times faster: groth16 needs Go, and totals " +
        "Rust (default: each that can be built)",
    )
    .action(run(({ commands, context, args: [name] }) => commands.buildProver(context, name)));
  prover
    .command("export <folder>")
    .description("write the two files with which a web page proves private payments")
    .option("--proving-key <file|url>", "where to find the chain's proving key")
    .action(
      run(({ commands, context, args: [folder = ""] }) =>
        commands.exportProvingFiles(context, folder),
      ),
    );
  prover
    .command("status")
    .description("show which prover is used, and where keys are cached")
    .action(run(({ commands, context }) => commands.showProver(context)));
}
