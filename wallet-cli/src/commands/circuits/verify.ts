/** `pyralog proof verify` takes a total's file, or a circuit and the files of its proof. */
import { closeSync, openSync, readSync, statSync } from "node:fs";
import { isProofFile } from "@pyralog/circuits/totals";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";

export async function verifyAnyProof(
  context: Context,
  asked: {
    readonly subject: string;
    readonly files: readonly string[];
    readonly owners: string | undefined;
  },
): Promise<void> {
  const { subject, files, owners } = asked;
  // A missing or damaged total should be reported as one.
  const isNamedSo = files.length === 0 && subject.endsWith(".proof") && !isFolder(subject);
  const head = headOf(subject);
  if (head.includes("pyralog-history-proof/")) {
    throw usage(`${subject} is a proof of a history; check it with \`pyralog history verify\``);
  }
  if (isNamedSo || owners !== undefined || isProofFile(head)) {
    if (files.length > 0) throw usage("a total is one file; `pyralog proof merge` joins several");
    return (await import("./totals/read.ts")).verifyTotalFile(context, { file: subject, owners });
  }
  if (context.options.verify === true)
    throw usage("--verify proves only the commitments of totals");
  const [proof = "proof.json", signals = "public.json"] = files;
  const { verifyProof } = await import("./prove.ts");
  return verifyProof(context, { circuit: subject, proof, public: signals });
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** The first bytes of a regular file, and zeros for anything else. */
function headOf(path: string): Buffer {
  const head = Buffer.alloc(64);
  let file: number | undefined;
  try {
    // Reading a pipe here would take bytes from its real reader.
    if (!statSync(path).isFile()) return head;
    file = openSync(path, "r");
    readSync(file, head);
    return head;
  } catch (error) {
    if (error instanceof Error && "syscall" in error) return head;
    throw error;
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
