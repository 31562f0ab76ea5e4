/** Rebuilds stark.wasm and compares it with the committed one, then proves the longest trace. */
import { sha256 } from "@pyralog/chain/crypto";
import {
  AccountTree,
  encodeBatch,
  replayBatch,
  starkInputOf,
  verifyTransition,
} from "@pyralog/circuits/accounts";
import { proveStark } from "@pyralog/circuits/prover";
import { updatesMax } from "@pyralog/circuits/stark";
import { rebuildModule } from "./rebuild-module.ts";
import type { SoakOptions, SoakReport } from "./suite.ts";

export async function soakStark({ seed, say }: SoakOptions): Promise<SoakReport> {
  const { committed, failure } = rebuildModule("stark", say);
  if (failure !== undefined) {
    return { seeds: String(seed), counts: `stark.wasm ${committed}`, failures: [failure] };
  }
  say(`Proving ${updatesMax} updates.`);
  const { bytes, failures } = await proveLongest(seed);
  const counts = `stark.wasm ${committed.slice(0, 16)}; ${updatesMax} updates in ${bytes} bytes`;
  return { seeds: String(seed), counts, failures };
}

async function proveLongest(seed: number): Promise<{ bytes: number; failures: string[] }> {
  const deposits = Array.from({ length: updatesMax }, (_, to) => {
    const opens = sha256(new TextEncoder().encode(`${seed} ${to}`)).subarray(0, 20);
    return { kind: "deposit", to, opens, amount: BigInt(seed + to) << 60n, keyHash: 1n } as const;
  });
  const [start, data] = [AccountTree.empty("stark"), encodeBatch(deposits)];
  const end = replayBatch(start, data);
  if (end.kind === "refused") throw end.error;
  const roots = { oldRoot: start.root, newRoot: end.value.root };
  const claim = { ...roots, domain: 1n, number: 0n, batches: 8n, data };
  const proof = await proveStark(starkInputOf(start, { claim, signatures: [] }));
  const verified = verifyTransition({ ...claim, proof });
  return { bytes: proof.length, failures: verified.kind === "ok" ? [] : [verified.error] };
}
