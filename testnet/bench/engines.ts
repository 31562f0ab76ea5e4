/**
 * The same application and the same signed transfers on four validators, once with the embedded
 * engine and once under CometBFT, whose processes count too.
 */
import { delimiter, dirname } from "node:path";
import { findCometbft } from "#processes";
import type { Figure } from "./measure.ts";
import { startLocal } from "./network/local.ts";
import { measureLoad, type LoadFigures } from "./network/measure-load.ts";
import { createSenders, genesisPatch } from "./network/senders.ts";
import { signSendsFor } from "./network/sign-sends-for.ts";
import { cpuMicrosOf } from "./network/usage.ts";

const sendersCount = process.argv.includes("--small") ? 40 : 1_000;
const warmRounds = 6;
const rounds = 12;

interface Figures extends LoadFigures {
  readonly cometbftMicrosPerTx: number;
}

export async function run(report: (figure: Figure) => void): Promise<void> {
  const program = findCometbft();
  if (program === undefined) {
    process.stderr.write("CometBFT is missing: run `bash testnet/tools/install-programs.sh`\n");
    process.exitCode = 1;
    return;
  }
  process.env["PATH"] = [dirname(program), process.env["PATH"]].join(delimiter);
  const [embedded, external] = [await measure("embedded"), await measure("cometbft")];
  const total = external.cpuMicrosPerTx + external.cometbftMicrosPerTx;
  const rows = [
    ["embedded: CPU per transaction", embedded.cpuMicrosPerTx, "µs"],
    ["embedded: committed", embedded.txsPerSecond, "tx/s wall"],
    ["under CometBFT: CPU per transaction", total, "µs"],
    ["under CometBFT: of that, the application", external.cpuMicrosPerTx, "µs"],
    ["under CometBFT: committed", external.txsPerSecond, "tx/s wall"],
    ["CPU per transaction, embedded to CometBFT", embedded.cpuMicrosPerTx / total, "×"],
  ] as const;
  for (const [figure, value, unit] of rows) report({ figure, value, unit });
}

async function measure(engine: string): Promise<Figures> {
  const senders = createSenders(sendersCount);
  const shape = { basePort: 31_656, clusters: 4, nodes: 1, flags: [`--chain-engine=${engine}`] };
  const local = await startLocal(genesisPatch(senders), shape);
  const pids = local.nodes.flatMap(({ programs = {} }) => Object.values(programs));
  const cometbftMicros = (): number => pids.reduce((sum, pid) => sum + cpuMicrosOf(pid), 0);
  try {
    const txs = await signSendsFor(local, { senders, rounds: warmRounds + rounds });
    let before = 0;
    const figures = await measureLoad({
      nodes: local.nodes,
      txs,
      warmTxs: warmRounds * sendersCount,
      senders: sendersCount,
      isPacedBySlowest: true,
      beginning: () => Promise.resolve(void (before = cometbftMicros())),
    });
    const cometbftMicrosPerTx = (cometbftMicros() - before) / (rounds * sendersCount);
    return { ...figures, cometbftMicrosPerTx };
  } finally {
    await local.stop();
  }
}
