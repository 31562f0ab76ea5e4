import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bn254 } from "@noble/curves/bn254.js";
import { after, before, describe, it } from "mocha";
import { groth16, powersOfTau } from "snarkjs";
import { Ceremony, type CeremonyStatus } from "@pyralog/circuits/ceremony";
import { developmentSecrets, readProverSettings, type Circuit } from "@pyralog/circuits/prover";
import { withCurve } from "../../src/ceremony/snarkjs.ts";
import { littleEndian } from "../../src/prover/key-file.ts";
import { proveWitness } from "../../src/prover/prove-input.ts";
import { sectionOf } from "../../src/prover/sections.ts";
import { calculateWitness } from "../../src/prover/witness.ts";
import { compiled } from "../prover/compiled.ts";
import { proofFrom } from "../prover/proof-from.ts";
import { tinySources } from "../prover/tiny-circuit.ts";

const pool: Circuit = { name: "joinsplit" };
const url = "https://keys.example/pool.zkey";

function hashOf(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("hex");
}

function contentsOf({ folder: { path } }: Ceremony): readonly string[] {
  return readdirSync(path).map((name) => `${name} ${hashOf(readFileSync(join(path, name)))}`);
}

async function assertRefused(
  ceremony: Ceremony,
  { act, code }: { readonly act: () => Promise<unknown>; readonly code: string },
): Promise<void> {
  const contents = contentsOf(ceremony);
  await assert.rejects(act(), { code });
  assert.deepEqual(contentsOf(ceremony), contents);
}

function change(path: string, edit: (bytes: Uint8Array) => void): void {
  const bytes = readFileSync(path);
  edit(bytes);
  writeFileSync(path, bytes);
}

describe("a ceremony", function () {
  this.timeout(600_000);
  const root = mkdtempSync(join(tmpdir(), "pyralog-ceremony-"));
  const constraints = { path: join(root, "tiny.r1cs"), hash: "11".repeat(32) };
  const stages = new Map<string, number>();
  const published: { readonly phase: number; readonly hash: string }[] = [];
  let [folders, endCurve] = [0, (): void => {}];
  let curveEnded: Promise<void>;
  let final: CeremonyStatus;

  function at(name: string, circuit = constraints): Ceremony {
    const compile = (): Promise<typeof circuit> => Promise.resolve(circuit);
    return new Ceremony(join(root, name), {
      see: ({ stage, done }) => stages.set(stage, done),
      compile,
    });
  }

  /** A copy of the folder as it was at one step. */
  function copyOf(step: string): Ceremony {
    const name = `copy-${folders++}`;
    cpSync(join(root, step), join(root, name), { recursive: true });
    return at(name);
  }

  before(async () => {
    // One curve serves all steps.
    await new Promise<void>((started) => {
      curveEnded = withCurve(() => {
        started();
        return new Promise((resolve) => {
          endCurve = resolve;
        });
      });
    });
    writeFileSync(constraints.path, (await compiled(tinySources)).constraints);
    const ceremony = at("final");
    const keep = (step: string): void =>
      cpSync(ceremony.folder.path, join(root, step), { recursive: true });
    await ceremony.init(pool);
    keep("empty1");
    for (const name of ["alice", "bob: 2"]) published.push(await ceremony.contribute(name));
    keep("open1");
    await ceremony.finalize({ beacon: "0xAB01" });
    keep("empty2");
    for (const name of ["Zoë:", "bob"]) published.push(await ceremony.contribute(name));
    keep("open2");
    final = await ceremony.finalize({ beacon: "cd02", url });
  });

  after(async () => {
    endCurve();
    await curveEnded;
    rmSync(root, { recursive: true, force: true });
  });

  it("shows every published hash and both beacons to whoever verifies", async () => {
    assert.deepEqual(await at("final").verify(), final);
    assert.deepEqual(
      final.phases.map((phase) => phase.map(({ name, beacon }) => beacon ?? name)),
      [
        ["alice", "bob: 2", "ab01"],
        ["Zoë:", "bob", "cd02"],
      ],
    );
    const listed = final.phases.flatMap((phase, index) =>
      phase.slice(0, 2).map(({ hash }) => ({ phase: index + 1, hash })),
    );
    assert.deepEqual(listed, published);
  });

  it("tells how far its long steps are", () => {
    const long = [...stages].filter(([stage]) => /^(?:Contributing|Preparing)/.test(stage));
    assert.equal(long.length, 3);
    for (const [stage, done] of long) assert.ok(done > 0 && done <= 1, stage);
  });

  it("proposes a key under which our prover's proofs hold", async () => {
    const { folder } = at("final");
    const [message, ...others] = JSON.parse(readFileSync(folder.proposal, "utf8")).messages;
    assert.deepEqual(others, []);
    assert.deepEqual(message.key, {
      circuit: "joinsplit",
      system: "groth16",
      verification_key: readFileSync(folder.verificationKey, "base64"),
      proving_key_hash: hashOf(readFileSync(folder.provingKey)),
      proving_key_url: url,
    });
    const program = new WebAssembly.Module((await compiled(tinySources)).witness);
    const file = { path: folder.provingKey, hash: "" };
    const { proof } = await proveWitness(calculateWitness(program, { one: 3, other: 5 }), {
      files: { provingKey: file, witness: file },
      settings: { ...readProverSettings({}), prover: "wasm", threads: 1 },
      see() {},
    });
    const key = JSON.parse(readFileSync(folder.verificationKey, "utf8"));
    const parsed = proofFrom(Buffer.from(proof).toString("hex"));
    assert.equal(await groth16.verify(key, ["3", "5"], parsed), true);
    assert.equal(await groth16.verify(key, ["3", "3"], parsed), false);
  });

  it("takes a public phase 1, and proposes to open a rollup unless told not to", async () => {
    const ceremony = at("public");
    const phase1 = join(root, "open1/phase1.ptau");
    assert.equal((await ceremony.init({ name: "rollup", batchSize: 7 }, phase1)).stage, "phase2");
    await ceremony.contribute("carol");
    const messages = (): readonly unknown[] =>
      JSON.parse(readFileSync(ceremony.folder.proposal, "utf8")).messages;
    const { key } = await ceremony.finalize({});
    assert.deepEqual(messages()[1], { "@type": "/pyralog.rollup.v1.MsgOpenRollup", batch_size: 7 });
    assert.deepEqual((await ceremony.finalize({ keyOnly: true })).key, key);
    assert.equal(messages().length, 1);
  });

  it("refuses a phase without contributions, with or without a beacon", async () => {
    const code = "NO_CONTRIBUTIONS";
    for (const ceremony of [copyOf("empty1"), copyOf("empty2")]) {
      await assertRefused(ceremony, { act: () => ceremony.finalize({ beacon: "01" }), code });
      await assertRefused(ceremony, { act: () => ceremony.verify(), code });
    }
    const beaconOnly = join(root, "beacon-only.ptau");
    await powersOfTau.beacon(join(root, "empty1/phase1.ptau"), beaconOnly, "alice", "01", 10);
    await assert.rejects(at("beacon-only").init(pool, beaconOnly), { code });
  });

  it("refuses the development τ", async () => {
    const ceremony = copyOf("open1");
    const { x, y } = bn254.G1.Point.BASE.multiply(developmentSecrets.tau).toAffine();
    const stored = [x, y].map((value) => littleEndian(bn254.fields.Fp.create(value << 256n)));
    change(ceremony.folder.phase1, (bytes) => sectionOf(bytes, 2).set(Buffer.concat(stored), 64));
    const code = "DEVELOPMENT_TAU";
    await assertRefused(ceremony, { act: () => ceremony.finalize({}), code });
    await assert.rejects(at("development").init(pool, ceremony.folder.phase1), { code });
  });

  it("refuses a file that was changed or cut short", async () => {
    const [one, two, cut] = [copyOf("open1"), copyOf("open2"), copyOf("open2")];
    change(one.folder.phase1, (bytes) => sectionOf(bytes, 2).copyWithin(128, 192, 256));
    change(two.folder.phase2, (bytes) => sectionOf(bytes, 9).copyWithin(0, 64, 128));
    writeFileSync(cut.folder.phase2, readFileSync(cut.folder.phase2).subarray(0, 900));
    const code = "TRANSCRIPT_INVALID";
    for (const ceremony of [one, two, cut]) {
      await assertRefused(ceremony, { act: () => ceremony.finalize({}), code });
    }
    await assertRefused(cut, { act: () => cut.contribute("dave"), code });
  });

  it("refuses a phase 1 that is too small, and another version of the circuit", async () => {
    const { folder } = copyOf("open1");
    change(folder.phase1, (bytes) => sectionOf(bytes, 1).set([1], 36));
    await assert.rejects(at("small").init(pool, folder.phase1), { code: "PHASE1_TOO_SMALL" });
    const other = at("open2", { ...constraints, hash: "22".repeat(32) });
    await assert.rejects(other.verify(), { code: "CIRCUIT_DIFFERS" });
  });

  it("refuses steps out of order, and arguments that it cannot use", async () => {
    const [open, done] = [copyOf("open1"), copyOf("final")];
    await assertRefused(open, { act: () => open.init(pool), code: "CEREMONY_EXISTS" });
    await assertRefused(done, { act: () => done.contribute("eve"), code: "CEREMONY_FINISHED" });
    await assert.rejects(at("nowhere").contribute("eve"), { code: "CEREMONY_MISSING" });
    await assert.rejects(at("tiny.r1cs/under").init(pool), { code: "CEREMONY_FOLDER_UNUSABLE" });
    for (const act of [
      () => at("no-file").init(pool, join(root, "no.ptau")),
      () => open.contribute("two\nlines"),
      () => open.finalize({ beacon: "xyz" }),
      () => open.finalize({ url }),
      () => done.finalize({ url: "ftp://keys.example" }),
      () => done.finalize({ beacon: "01" }),
    ]) {
      await assertRefused(open, { act, code: "CEREMONY_ARGUMENT" });
    }
  });
});
