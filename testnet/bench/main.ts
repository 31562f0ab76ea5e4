/**
 * `npm run bench -- NAME… [--json]`: prints a signature check's time as a baseline, then each
 * benchmark's figures. These are CPU times or ratios, since wall time varies on a shared machine.
 */
import { createNativeCrypto, sha256 } from "@pyralog/chain/crypto";
import { measureCpuMicros, type Figure } from "./measure.ts";

type Bench = (report: (figure: Figure) => void) => Promise<void>;

const benches = new Map<string, () => Promise<{ readonly run: Bench }>>([
  ["state", () => import("./state.ts")],
  ["network", () => import("./network.ts")],
  ["peers", () => import("./peers.ts")],
  ["validator", () => import("./validator.ts")],
  ["engines", () => import("./engines.ts")],
  ["consensus", () => import("./consensus.ts")],
  ["queries", () => import("./queries.ts")],
  ["cluster", () => import("./cluster.ts")],
  ["calls", () => import("./calls.ts")],
  ["regression", () => import("./regression.ts")],
  ["ingest", () => import("./ingest.ts")],
  ["import", () => import("./import.ts")],
  ["backup", () => import("./backup.ts")],
  ["history", () => import("./history.ts")],
  ["restart", () => import("./restart.ts")],
  ["large", () => import("./large.ts")],
  ["governance", () => import("./governance.ts")],
  ["across", () => import("./across.ts")],
  ["shield", () => import("./shield.ts")],
  ["rollup", () => import("./rollup.ts")],
  ["proofs", () => import("./proofs.ts")],
  ["sql", () => import("./sql.ts")],
  ["shards", () => import("./shards.ts")],
  ["actors", () => import("./actors.ts")],
  ["replication", () => import("./replication.ts")],
  ["contracts", () => import("./contracts.ts")],
  ["sync", () => import("./sync.ts")],
]);

async function yardstick(report: (figure: Figure) => void): Promise<void> {
  const crypto = createNativeCrypto();
  const secretKey = sha256(new TextEncoder().encode("yardstick"));
  const message = new Uint8Array(250);
  const digest = sha256(message);
  const secp = {
    publicKey: crypto.secp256k1PublicKey(secretKey),
    digest,
    signature: crypto.signSecp256k1Digest({ secretKey, digest }),
  };
  const ed = {
    publicKey: crypto.ed25519PublicKey(secretKey),
    message,
    signature: crypto.signEd25519({ secretKey, message }),
  };
  const rounds = { rounds: 7, count: 2000 };
  const secpMicros = measureCpuMicros(() => crypto.verifySecp256k1Digest(secp), rounds);
  const edMicros = measureCpuMicros(() => crypto.verifyEd25519(ed), rounds);
  report({ figure: "secp256k1 verify, native", value: secpMicros, unit: "µs CPU" });
  report({ figure: "ed25519 verify, native", value: edMicros, unit: "µs CPU" });
  await Promise.resolve();
}

const args = process.argv.slice(2);
const names = args.filter((word) => !word.startsWith("--"));
if (names.length === 0 || !names.every((name) => benches.has(name))) {
  process.stderr.write(`bench: name one or more of ${[...benches.keys()].join(", ")}\n`);
  process.exit(2);
}
const json = args.includes("--json");

function reportFor(name: string): (figure: Figure) => void {
  return (figure) => {
    const compared = figure.compared === undefined ? "" : `   ${figure.compared}`;
    const value = Number(figure.value.toPrecision(4));
    const line = json
      ? JSON.stringify({ bench: name, ...figure, value })
      : `${figure.figure.padEnd(52)} ${String(value).padStart(12)} ${figure.unit}${compared}`;
    process.stdout.write(`${line}\n`);
  };
}

await yardstick(reportFor(names[0] ?? ""));
for (const name of names) {
  if (names.length > 1 && !json) process.stdout.write(`\n${name}\n`);
  const bench = await benches.get(name)?.();
  await bench?.run(reportFor(name));
}
