import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import {
  copyFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { after, before, describe, it } from "mocha";
import { groth16, wtns, type MemoryFile } from "snarkjs";
import { keyFromJson } from "@pyralog/circuits/verifier";
import { readSources } from "../../src/prover/circuit-sources.ts";
import { compiled } from "./compiled.ts";
import { endCurve } from "./end-curve.ts";

const run = promisify(execFile);
const snarkjs = join(dirname(createRequire(import.meta.url).resolve("snarkjs")), "cli.cjs");
const page = readFileSync(new URL("../../../docs/internals/circuits.md", import.meta.url), "utf8");
const commands = [...page.matchAll(/^npx snarkjs (.+)$/gm)].map(([, command = ""]) => command);
const people = ["alice", "bob", "carol"];
const beacon = "0123456789abcdef";

/** Two numbers differ: as small as a circuit can be, so that few powers do. */
const tiny = new Map([
  ["different.circom", readSources().get("different.circom") ?? ""],
  [
    "joinsplit.circom",
    'include "different.circom"; component main {public [one, other]} = Different();',
  ],
]);

describe("the ceremony in the manual", function () {
  this.timeout(600_000);
  const folder = mkdtempSync(join(tmpdir(), "pyralog-ceremony-"));
  const drawn: string[] = [];
  const logs: { readonly command: string; readonly text: string }[] = [];
  let circuit: Awaited<ReturnType<typeof compiled>>;

  async function perform(command: string): Promise<void> {
    const args = [snarkjs, ...command.split(" ")];
    const { stdout, stderr } = await run(process.execPath, args, { cwd: folder });
    logs.push({ command, text: stdout + stderr });
  }

  /** Each person passes the file on to the next. */
  async function contribute(command: string): Promise<void> {
    const [taken = "", made = ""] = command.split(" ").slice(2);
    for (const person of people) {
      const entropy = `drawn-for-contribution-${drawn.length}`;
      drawn.push(entropy);
      await perform(`${command.replace("NAME", person)} -e=${entropy}`);
      copyFileSync(join(folder, made), join(folder, taken));
    }
  }

  before(async () => {
    circuit = await compiled(tiny);
    writeFileSync(join(folder, "joinsplit.r1cs"), circuit.constraints);
    assert.equal(commands.length, 10);
    for (const command of commands) {
      const small = command.replace("bn128 15", "bn128 4").replace("BEACON", beacon);
      await (command.includes(" contribute ") ? contribute(small) : perform(small));
    }
  });

  after(async () => {
    rmSync(folder, { recursive: true, force: true });
    await endCurve();
  });

  it("makes keys that nobody can forge with, command by command", async () => {
    const exported = JSON.parse(readFileSync(join(folder, "NETWORK.json"), "utf8"));
    assert.equal(keyFromJson(exported).kind, "ok");
    const witness: MemoryFile = { type: "mem" };
    await wtns.calculate({ one: 3, other: 5 }, { type: "mem", data: circuit.witness }, witness);
    const { proof } = await groth16.prove(join(folder, "joinsplit.zkey"), witness);
    assert.equal(await groth16.verify(exported, ["3", "5"], proof), true);
    assert.equal(await groth16.verify(exported, ["3", "3"], proof), false);
  });

  it("shows three contributions and the beacon to whoever verifies a phase", () => {
    const transcripts = logs.filter(({ command }) => command.includes(" verify "));
    assert.equal(transcripts.length, 2);
    for (const { text } of transcripts) {
      for (const [index, person] of people.entries()) {
        assert.match(text, new RegExp(`contribution #${index + 1}:? ${person}`, "i"));
      }
      assert.match(text, new RegExp(`Beacon generator: ${beacon}`));
    }
  });

  it("leaves what people drew in no file and no log", () => {
    const files = readdirSync(folder).map((name) => readFileSync(join(folder, name), "latin1"));
    const left = [...files, ...logs.map(({ text }) => text)].join();
    assert.equal(drawn.length, 2 * people.length);
    for (const entropy of drawn) {
      assert.ok(!left.includes(entropy), entropy);
      assert.ok(!left.includes(Buffer.from(entropy).toString("hex")), entropy);
    }
  });
});
