/** The private inputs of `committed-records.circom`, from a data commitment that the home keeps. */
import { hexFromBytes } from "@pyralog/chain/base";
import { pairHash, saltOf, wordOf } from "@pyralog/circuits/commitments";
import { bytesFromField } from "@pyralog/circuits/notes";
import type { CircuitSignals } from "@pyralog/circuits/prover";
import { sizesOf, withFixed, type Values } from "@pyralog/sdk/circuits";
import { listSnapshots, readPath, RecordFile, type Snapshot } from "@pyralog/sdk/commitments";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";

export function readsRecords({ privateInputs }: CircuitSignals, given: Values): boolean {
  return sizesOf(privateInputs).has("recordValues") && !given.has("recordValues");
}

export function findSnapshot(context: Context, values: Values): Snapshot | undefined {
  const [root] = values.get("root") ?? [];
  return listSnapshots(context, context.home).find((snapshot) => snapshot.root === root);
}

/** Returns the values unchanged for a circuit that reads no records. */
export async function withRecords(
  context: Context,
  { signals, values }: { readonly signals: CircuitSignals; readonly values: Values },
): Promise<Values> {
  if (!readsRecords(signals, values)) return values;
  const [root, part] = ["root", "part"].map((name) => values.get(name)?.[0]);
  if (root === undefined || part === undefined) throw usage("the input needs root and part");
  const snapshot = findSnapshot(context, values);
  if (snapshot === undefined) {
    const hex = hexFromBytes(bytesFromField(root));
    throw usage(`this home has no data commitment ${hex}; see \`pyralog rollup commitments\``);
  }
  const sizes = sizesOf(signals.privateInputs);
  const [width = 1, above = 0] = ["recordValues", "recordSiblings"].map((name) => sizes.get(name));
  const { count, prefix, revision, folder } = snapshot;
  const most = width * 2 ** above;
  if (count > most) throw usage(`the commitment has ${count} records; the circuit takes ${most}`);
  const parts = Math.ceil(count / width);
  if (part >= parts) throw usage(`the commitment has the parts 0 to ${parts - 1}, not ${part}`);
  const first = Number(part) * width;
  const leaves = await readLeaves(snapshot, { first, end: Math.min(first + width, count) });
  const siblings = (await readPath(folder, { index: first, count })).slice(Math.log2(width));
  const filled = new Map([
    ["recordPrefix", [wordOf(prefix)]],
    ["recordRevision", [revision]],
    ["recordCount", [BigInt(count)]],
    ["recordKeys", padded(leaves.keys, width)],
    ["recordValues", padded(leaves.values, width)],
  ]);
  if (above > 0) filled.set("recordSiblings", padded(siblings, above));
  return withFixed(values, filled);
}

async function readLeaves(
  { folder, seed }: Snapshot,
  { first, end }: { readonly first: number; readonly end: number },
): Promise<Readonly<Record<"keys" | "values", readonly bigint[]>>> {
  const file = await RecordFile.open(folder, "r");
  try {
    const records = Array.from({ length: end - first }, (_, at) => file.at(first + at));
    return {
      keys: records.map(({ key }, at) => pairHash(saltOf(seed, first + at), wordOf(key))),
      values: records.map(({ value }) => wordOf(value)),
    };
  } finally {
    await file.close();
  }
}

function padded(list: readonly bigint[], length: number): bigint[] {
  return Array.from({ length }, (_, at) => list[at] ?? 0n);
}
