/** A home of the first release: its tables are LevelDB's, and are carried over when it starts. */
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, describe, it } from "mocha";
import { createRpc, fetchBalances, fetchStatus, findTx } from "@pyralog/wallet-cli/client";
import { textAt } from "../../../wallet-cli/src/client/json.ts";
import { aHome, removeHome, startLocalNetwork, type LocalNetwork } from "./a-local-network.ts";

const archive = fileURLToPath(new URL("../../vectors/homes/282f229.tar.gz", import.meta.url));
const pyralogd = fileURLToPath(new URL("../../../node/bin/pyralogd.js", import.meta.url));
const nodes = [0, 1, 2, 3];
const kills = 20;
/** Each start gets so many changes further than the one before: all of them are about a hundred. */
const changesMore = 5;
/** Where nothing changes any more, the node runs. */
const quietMs = 1_000;

const balances = {
  bob: ["pyr194rn5fudcpxta0n0xhj54tdxfqxs6f7lnzufcq", 999_999_249_956_553_000_000_000n],
  carol: ["pyr1vumplrtawq5qeksf0xal2y8puelgs0m647af7m", 1_000_002_250_000_000_000_000_000n],
} as const;
const payments = [
  ["8101F12EF9F6B8A35F2656D4669E283FEB763987CFE44A9977A8E49B768BA745", 6n],
  ["7DEA064AB1CB8EE706042F3D2904697206CBED1C346E14D8524E9256B742FD0C", 9n],
] as const;
/** How the hashes of its blocks begin, from height 1 on. */
const blockHashes = [
  "47FDCAA3 B948011C 5A9E9B67 C634DEF9 5061A6EC 8510C758 BF601F82 C7C242C5",
  "869967A1 C17C08DD F5C0A302 E22159FB B06B6074 998E042A F5488B95 B7290793",
  "248BC8FE A16E2CF0 E481BF07 C9B6FFB5 CEE02A2B FB9E6C34",
]
  .join(" ")
  .split(" ");

/** All names in a validator's data directory, with those of its tables' files. */
function namesIn(validator: string): readonly string[] {
  try {
    return readdirSync(join(validator, "data"), { recursive: true, encoding: "utf8" });
  } catch {
    return ["a directory that went while it was read"];
  }
}

const isBetween = (validator: string): boolean =>
  namesIn(validator).some((name) => /\.db\./.test(name));

/** On every node: balances, payments and all of the old blocks. */
async function holdsWhatItHeld(network: LocalNetwork): Promise<void> {
  for (const node of nodes) {
    const rpc = createRpc(network.rpc(node));
    for (const [address, amount] of Object.values(balances)) {
      assert.deepEqual(await fetchBalances(rpc, address), [{ denom: "apyr", amount }]);
    }
    for (const [hash, height] of payments) assert.equal((await findTx(rpc, hash))?.height, height);
    const blocks = blockHashes.map((_, at) => rpc.call("block", { height: String(at + 1) }));
    const hashes = (await Promise.all(blocks)).map((block) => textAt(block, "block_id", "hash"));
    assert.deepEqual(
      hashes.map((hash) => hash.slice(0, 8)),
      blockHashes,
    );
    assert.ok((await fetchStatus(rpc)).height > blockHashes.length, "it goes on");
  }
}

describe("a home of the first release", function () {
  this.timeout(600_000);
  let home = "";
  let network: LocalNetwork | undefined;

  beforeEach(() => {
    home = aHome();
    execFileSync("tar", ["xzf", archive, "-C", home, "--strip-components=1"]);
  });

  afterEach(async () => {
    await network?.stop();
    removeHome(home);
  });

  it("opens by npm start with its balances, payments and blocks, and goes on", async () => {
    network = await startLocalNetwork({ home });
    await holdsWhatItHeld(network);
    assert.equal(isBetween(join(home, "c0n0")), false, "nothing is left beside its tables");
  });

  it(`loses nothing to ${kills} kills while its tables are carried over, and after`, async () => {
    const validator = join(home, "c0n0");
    let killedBetween = 0;
    for (let kill = 0; kill < kills; kill++) {
      const child = spawn(process.execPath, [pyralogd, "start", "--home", validator], {
        stdio: "ignore",
      });
      const exited = once(child, "exit");
      await changes(validator, kill * changesMore);
      child.kill("SIGKILL");
      assert.deepEqual(await exited, [null, "SIGKILL"]);
      if (isBetween(validator)) killedBetween++;
    }
    process.stdout.write(`      ${killedBetween} kills came while tables were replaced\n`);
    assert.ok(killedBetween > 0 && killedBetween < kills, "some came during it, and some after");
    network = await startLocalNetwork({ home });
    await holdsWhatItHeld(network);
  });
});

/** Resolves when so much has changed in the data directory, or nothing does any more. */
async function changes(validator: string, countMax: number): Promise<void> {
  let seen = namesIn(validator).join();
  let changedMs = Infinity;
  for (let count = 0; count <= countMax && performance.now() < changedMs + quietMs;) {
    await sleep(1);
    const now = namesIn(validator).join();
    if (now === seen) continue;
    count++;
    seen = now;
    changedMs = performance.now();
  }
}
