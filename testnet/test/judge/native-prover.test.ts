/** snarkjs verifies the proofs of the optional Go prover (`circuits/native`). */
import assert from "node:assert/strict";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { after, before, describe, it } from "mocha";
import { prepareKey, proveCircuit, type PreparedKey } from "@pyralog/circuits/prover";
import { readKeyHeader } from "../../../circuits/src/prover/key-header.ts";
import { inputOf } from "../../../circuits/src/prover/witness-input.ts";
import { aJoinSplit } from "../../../circuits/test/notes/a-join-split.ts";
import { endCurve } from "../../../circuits/test/prover/end-curve.ts";
import { snarkjsAccepts } from "../../../circuits/test/prover/snarkjs-accepts.ts";

const program = fileURLToPath(new URL("../../tools/.bin/pyralog-prover", import.meta.url));
const wallet = fileURLToPath(new URL("../../../wallet-cli/bin/pyralog.js", import.meta.url));
const circuit = { name: "joinsplit" } as const;

describe("the native prover (needs testnet/tools/install-programs.sh)", function () {
  this.timeout(600_000);
  const folder = mkdtempSync(join(tmpdir(), "pyralog-native-"));
  let key: PreparedKey;

  before(async function () {
    if (!existsSync(program) && process.env["CI"] !== "true") this.skip();
    key = await prepareKey(circuit);
  });

  after(async () => {
    rmSync(folder, { recursive: true });
    await endCurve();
  });

  it("makes proofs that snarkjs accepts, each with fresh blinding", async () => {
    const statement = { circuit, input: inputOf(aJoinSplit()) };
    const options = { settings: { prover: program } };
    const one = await proveCircuit(statement, options);
    const other = await proveCircuit(statement, options);
    assert.equal(one.prover, "native");
    assert.equal(await snarkjsAccepts(key.verificationKeyJson, one), true);
    for (const at of [0, 64, 192]) {
      assert.notDeepEqual(one.proof.slice(at, at + 32), other.proof.slice(at, at + 32));
    }
  });

  it("is built by one command, and used from then on unless it is turned off", () => {
    const goCache = execFileSync("go", ["env", "GOCACHE"], { encoding: "utf8" }).trim();
    const run = (verb: string, prover = "auto"): { prover?: string; path: string | null } => {
      const env = {
        ...process.env,
        XDG_CACHE_HOME: folder,
        GOCACHE: goCache,
        PYRALOG_PROVER: prover,
      };
      const args = [wallet, "prover", ...verb.split(" "), "--json", "--home", folder];
      return JSON.parse(
        execFileSync(process.execPath, args, { env, encoding: "utf8", stdio: "pipe" }),
      );
    };
    assert.equal(run("status").prover, "wasm");
    const { path } = run("build groth16");
    assert.ok(path !== null && path.startsWith(folder));
    assert.equal(run("status").path, path);
    assert.equal(run("status", "wasm").prover, "wasm");
  });

  it("says what is wrong with a truncated key or witness", () => {
    const cut = join(folder, "cut.zkey");
    writeFileSync(cut, readFileSync(key.path).subarray(0, 100_000));
    assert.match(spawnSync(program, [cut], { encoding: "utf8" }).stderr, /key is truncated/);
    assert.match(
      spawnSync(program, [key.path], { encoding: "utf8" }).stderr,
      /witness is too short/,
    );
  });

  it("stops when its parent is gone", async () => {
    const { signals } = await readKeyHeader(key.path);
    const child = spawn(program, [key.path]);
    child.stdin.end(new Uint8Array(32 * signals).fill(7));
    assert.deepEqual(await once(child, "exit"), [1, null]);
  });
});
