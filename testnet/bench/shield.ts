/** Benchmarks private transfers: proving and scanning in a wallet, and verifying in a node. */
import { execFile } from "node:child_process";
import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { hexFromBytes } from "@pyralog/chain/base";
import { loadPairHash } from "@pyralog/circuits/curve";
import {
  addressOf,
  assetOfCoin,
  bytesFromField,
  keysFromSecret,
  sealOutput,
} from "@pyralog/circuits/notes";
import { prepareKey } from "@pyralog/circuits/prover";
import { createVerifier, type ProofToCheck } from "@pyralog/circuits/verifier";
import { loadNoteCipher } from "@pyralog/sdk/keys";
import { nodeArguments, nodeEnvironment } from "../../bin/launch.js";
import { inputOf } from "../../circuits/src/prover/witness-input.ts";
import { aJoinSplit } from "../../circuits/test/notes/a-join-split.ts";
import { emptyScan, scanOn } from "@pyralog/sdk/shield";
import { measureCpuMicros, median, type Figure } from "./measure.ts";
import { reportProvers } from "./provers/report.ts";
import { measureAdmission } from "./shield/admission.ts";
import { keptProofs } from "./shield/kept-proofs.ts";
import { reportPayments } from "./shield/payments.ts";
import { goalBeside, signatureMicros } from "./shield/signature-micros.ts";

type Report = (figure: Figure) => void;

const batchLength = 64;
const rounds = 5;

export async function run(report: Report): Promise<void> {
  const { verificationKey } = await prepareKey({ name: "joinsplit" });
  const input = inputOf(aJoinSplit());
  await reportProvers(report, { circuit: { name: "joinsplit" }, input, rounds: 3 });
  await reportChecks(report, verificationKey);
  await reportCheckMemory(report, verificationKey);
  await reportAdmission(report, verificationKey);
  await reportScan(report);
  await reportPayments(report);
}

async function reportChecks(report: Report, key: string): Promise<void> {
  const verifier = await createVerifier();
  const batch = keptProofs(key, batchLength);
  const signatures: number[] = [];
  const millis = async (checked: readonly ProofToCheck[]): Promise<number> => {
    const measured: number[] = [];
    signatures.length = 0;
    for (let round = 0; round < rounds; round++) {
      const before = process.cpuUsage();
      const verdicts = await verifier.check(checked);
      const { user, system } = process.cpuUsage(before);
      if (verdicts.includes(false)) throw new Error("a proof that holds was refused");
      measured.push((user + system) / 1000);
      signatures.push(signatureMicros());
    }
    return median(measured);
  };
  const single = await millis(batch.slice(0, 1));
  const each = (await millis(batch)) / batchLength;
  report({ figure: "check of one proof", value: single, unit: "ms CPU" });
  report({
    figure: `check of a proof among ${batchLength}`,
    value: each,
    unit: "ms CPU",
    compared: goalBeside(4, signatures),
  });
}

async function reportCheckMemory(report: Report, key: string): Promise<void> {
  for (const count of [1, batchLength]) {
    const memoryKib = Number(await outputOf("checking-process", [key, String(count)]));
    const figure = `memory of a process that checks ${count} at once`;
    report({ figure, value: (memoryKib * 1024) / 1e6, unit: "MB" });
  }
}

/** Runs a program with the same Node flags as the wallet and the node. */
async function outputOf(program: string, args: readonly string[]): Promise<string> {
  const entry = fileURLToPath(new URL(`./shield/${program}.ts`, import.meta.url));
  const argv = [...nodeArguments(), entry, ...args];
  const { stdout } = await promisify(execFile)(process.execPath, argv, { env: nodeEnvironment() });
  return stdout;
}

async function reportAdmission(report: Report, key: string): Promise<void> {
  const [proof = ""] = keptProofs(key, 1).map((kept) => hexFromBytes(kept.proof));
  const { quietCpuMicros, busyCpuMicros, ratio } = await measureAdmission(proof);
  const unit = "µs CPU";
  report({ figure: "public payment let in", value: quietCpuMicros, unit });
  report({ figure: "the same while proofs wait", value: busyCpuMicros, unit });
  report({
    figure: "times as long by the clock while proofs wait",
    value: ratio,
    unit: "×",
    compared: `target 1; one of ${availableParallelism()} processors checks proofs meanwhile`,
  });
}

/** Measures a wallet's scan of outputs that are for others: trial decryption and tree building. */
async function reportScan(report: Report): Promise<void> {
  const cipher = await loadNoteCipher();
  const [reader, receiver] = [1, 2].map((byte) => keysFromSecret(new Uint8Array(32).fill(byte)));
  if (reader === undefined || receiver === undefined) return;
  const output = sealOutput(
    {
      asset: assetOfCoin,
      amount: 1n,
      blinding: 2n,
      memo: "",
      to: addressOf(receiver, cipher),
      ephemeralSecret: new Uint8Array(32).fill(3),
    },
    { outgoingKey: receiver.outgoingKey, cipher },
  );
  const stored = { ...output, commitment: bytesFromField(output.commitment) };
  const [outputs, nullifiers] = [
    [stored, stored],
    [stored.commitment, stored.commitment],
  ];
  const transfers = Array.from({ length: 200 }, () => ({
    index: 0n,
    height: 1n,
    nullifiers,
    outputs,
  }));
  const page = { transfers, reader: { key: reader, cipher }, hash: await loadPairHash() };
  const micros = measureCpuMicros(() => scanOn(emptyScan, page), { rounds: 7, count: 5 });
  report({
    figure: "outputs of others scanned",
    value: (1e6 * transfers.length * outputs.length) / micros,
    unit: "/s CPU",
    compared: "target ≥ 5000",
  });
}
