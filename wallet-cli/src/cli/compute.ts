import type { Command } from "commander";
import { givenIn, run, textOf } from "./run.ts";

export const folderOption = [
  "--circuit <folder>",
  "the circuit's sources and proving key (default: the home's copy)",
] as const;

const help = `
A request escrows a bounty, and the first valid proof earns it:
  pyralog proof register factor.circom --from alice
  pyralog proof request 1 --input '{"n": 35}' --bounty 5pyr --from alice
  pyralog proof fulfil 1 --input factors.json --from bob`;

export function defineCompute(proof: Command): void {
  proof.addHelpText("after", help);
  defineCircuits(proof);
  defineProofs(proof);
  defineRequests(proof);
}

function defineCircuits(proof: Command): void {
  proof
    .command("setup <file>")
    .description("compile a .circom file, and make its keys from fresh secrets")
    .requiredOption("--output <folder>", "a new folder for the sources and keys")
    .action(
      run(({ commands, context, args: [file = ""], own }) =>
        commands.setUpCircuit(context, { file, folder: textOf(own["output"]) }),
      ),
    );
  proof
    .command("register <source>")
    .description("register a .circom file, a circuit's folder or a verification key, for a fee")
    .option("--name <text>", "a label (default: the file's name)")
    .option("--url <url>", "where provers find the circuit's folder")
    .option("--outputs <names>", "for a key: its outputs, or their number (default: 1)")
    .option("--inputs <names>", "for a key: its public inputs (default: the rest, prover last)")
    .action(
      run(({ commands, context, args: [source = ""], own }) =>
        commands.registerCircuit(context, {
          source,
          name: givenIn(own["name"]),
          url: givenIn(own["url"]),
          outputs: givenIn(own["outputs"]),
          inputs: givenIn(own["inputs"]),
        }),
      ),
    );
  proof
    .command("circuits")
    .description("list the registered circuits")
    .action(run(({ commands, context }) => commands.listCircuits(context)));
}

function defineProofs(proof: Command): void {
  proof
    .command("prove <circuit>")
    .description("write proof.json and public.json for a circuit, by number or folder")
    .requiredOption("--input <file>", "all inputs as JSON; prover defaults to the key of --from")
    .option("--output <folder>", "where to write the two files", ".")
    .option(...folderOption)
    .action(
      run(({ commands, context, args: [circuit = ""], own }) =>
        commands.proveCircuit(context, {
          circuit,
          folder: givenIn(own["circuit"]),
          input: textOf(own["input"]),
          output: textOf(own["output"]),
        }),
      ),
    );
  proof
    .command("verify <file|circuit> [proof] [public]")
    .description(
      "verify a total's proof file against the chain; or proof.json and public.json for a " +
        "circuit, by number, folder or key file",
    )
    .option("--owners <addresses>", "for a total: the accounts that it must sum, with commas")
    .action(
      run(({ commands, context, args: [subject = "", ...files], own }) =>
        commands.verifyAnyProof(context, { subject, files, owners: givenIn(own["owners"]) }),
      ),
    );
}

function defineRequests(proof: Command): void {
  proof
    .command("request <circuit>")
    .description("escrow a bounty for a circuit's output on a given input")
    .requiredOption("--input <json>", "the public inputs, inline or in a file; a list splits it")
    .requiredOption("--bounty <amount>", "the whole bounty, divided equally among the parts")
    .option("--for <duration>", "when unearned bounties are refunded, such as 30m or 7d", "24h")
    .action(
      run(({ commands, context, args: [circuit = ""], own }) =>
        commands.requestProof(context, {
          circuit,
          input: textOf(own["input"]),
          bounty: textOf(own["bounty"]),
          duration: textOf(own["for"]),
        }),
      ),
    );
  proof
    .command("fulfil <request>")
    .alias("fulfill")
    .description("prove one part of a request, and earn its bounty")
    .option("--part <n>", "which part, from 0 (default: the first open one that fits)")
    .option("--input <file>", "the private inputs as JSON")
    .option(...folderOption)
    .option("--proof <file>", "send this proof.json instead of proving")
    .option("--public <file>", "the public.json that goes with --proof")
    .action(
      run(({ commands, context, args: [request = ""], own }) =>
        commands.fulfilRequest(context, {
          request,
          part: givenIn(own["part"]),
          input: givenIn(own["input"]),
          folder: givenIn(own["circuit"]),
          proof: givenIn(own["proof"]),
          public: givenIn(own["public"]),
        }),
      ),
    );
  proof
    .command("show <request>")
    .description("show a request with its parts and their outputs")
    .action(run(({ commands, context, args: [id = ""] }) => commands.showRequest(context, id)));
  proof
    .command("requests")
    .description("list the open requests")
    .option("--all", "also those that are proved or expired")
    .action(
      run(({ commands, context, own }) => commands.listRequests(context, own["all"] === true)),
    );
}
