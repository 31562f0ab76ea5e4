/**
 * `pyralog proof total | merge | verify`; cluster and chain run in this process. Nothing is proved
 * here: recorded proofs are put where an interrupted run would have left them.
 */
import assert from "node:assert/strict";
import * as fs from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Etcd3 } from "etcd3";
import { after, before, describe, it } from "mocha";
import { hexFromBytes } from "@pyralog/chain/base";
import { checkTotal, encodeProofFile, loadTotals, textFromUnits } from "@pyralog/circuits/totals";
import { commitWire } from "@pyralog/circuits/totals-wires";
import { createEtcdServer, type EtcdServer } from "@pyralog/node/api/etcd";
import { alice, bob, carol, stranger } from "@pyralog/testnet/kit";
import * as commands from "@pyralog/wallet-cli/commands";
import { anyOf } from "../../../../circuits/test/proof-keys/a-registry.ts";
import { recorded, recordedTotal, recordedUrl } from "../../../../circuits/test/totals/recorded.ts";
import { createClient } from "../../../../sdk/src/library/create-client.ts";
import { mergeTotals } from "../../../../sdk/src/library/totals.ts";
import { readSnapshot } from "../../../../sdk/src/total-proving/snapshot.ts";
import { WholeChain } from "../../../../sdk/test/client/a-whole-chain.ts";
import { aSnapshot, centsOf, saveProof } from "../../../../sdk/test/totals/organisations.ts";
import { aWallet, type Wallet } from "../../../../wallet-cli/test/commands/a-wallet.ts";
import { LoneCluster } from "../../kit/lone-cluster.ts";

const totals = await loadTotals();
const pathOf = (name: string): string => fileURLToPath(recordedUrl(name));
const claimOf = (name) => checkTotal(totals, recordedTotal(name)).claim;
const usual = { PYRALOG_PROVER: "", XDG_CACHE_HOME: "", ...process.env };
let wallet: Wallet;
let chain: WholeChain;

async function run(command, options = {}) {
  const given = { passwordFile: wallet.passwordFile, yes: true, json: true, ...options };
  const outcome = await wallet.run(command, given);
  return { ...outcome, json: JSON.parse(outcome.out) };
}

async function done(command, options = {}) {
  const { exit, error, json } = await run(command, options);
  assert.equal(exit, 0, error);
  return json;
}

async function fails(command, [exit, message, options]: [number, RegExp, object?]): Promise<void> {
  const outcome = await run(command, options);
  assert.match(outcome.error, message);
  assert.equal(outcome.exit, exit);
}

const inHome = (name: string): string => join(wallet.home, name);
const total = (flags) => (context) =>
  commands.proveTotal(context, { records: {}, output: inHome("total.proof"), ...flags });
const merge =
  (...names: string[]) =>
  (context) =>
    commands.mergeTotals(context, { files: names.map(pathOf), output: inHome("merged.proof") });
const verify = (subject: string, owners?: string) => (context) =>
  commands.verifyAnyProof(context, { subject, files: [], owners });

describe("provable totals", () => {
  before(async () => {
    wallet = aWallet();
    await wallet.addQuickKey("carol", { ...carol, address: carol.bytes });
    wallet.rpc = chain = new WholeChain([alice, bob, carol].map(({ address }) => address));
    // With no native prover in this cache, a run stops where it would begin to prove.
    Object.assign(process.env, { PYRALOG_PROVER: "native", XDG_CACHE_HOME: wallet.home });
  });

  after(() => {
    const { PYRALOG_PROVER, XDG_CACHE_HOME } = usual;
    Object.assign(process.env, { PYRALOG_PROVER, XDG_CACHE_HOME });
    wallet.remove();
  });

  describe("of recorded proofs", proofs);
  describe("of a cluster's records", records);
});

function proofs(): void {
  it("finish from a snapshot that was restored elsewhere, and send its commitment", async () => {
    await fails(verify(pathOf("carol")), [7, /holds no commitment of/]);
    const snapshot = inHome("restored");
    fs.renameSync((await aSnapshot(wallet.home, "carol")).folder, snapshot);
    const saved = saveProof(join(snapshot, "proofs"), { claim: claimOf("carol"), name: "carol" });
    assert.equal((await done(total({ snapshot }))).sum, textFromUnits(centsOf("carol"), 2));
    assert.deepEqual(new Uint8Array(fs.readFileSync(inHome("total.proof"))), recorded("carol"));
    assert.equal((await done(verify(inHome("total.proof"), "carol"))).count, 4101);
    fs.truncateSync(saved, 1000);
    await fails(total({ snapshot }), [2, /prover build totals/]);
    fs.rmSync(join(snapshot, "proofs"), { recursive: true });
    fs.writeFileSync(join(snapshot, "proofs"), "");
    await fails(total({ snapshot }), [7, /proofs cannot be kept/]);
  });

  it("write one machine's part, and refuse a damaged snapshot", async () => {
    const snapshot = inHome("copied");
    const { folder, whole } = await aSnapshot(wallet.home, "alice");
    fs.renameSync(folder, snapshot);
    saveProof(join(snapshot, "proofs"), { claim: whole.children[1], name: "alice-part-2" });
    const { file, count } = await done(total({ snapshot, part: "2/2" }));
    assert.deepEqual([count, new Uint8Array(fs.readFileSync(file))], [1, recorded("alice-part-2")]);
    assert.equal(fs.statSync(file).mode & 0o077, 0);
    await fails(verify(file), [2, /one machine's part/]);
    await fails(total({ snapshot, part: "1/3" }), [2, /2 parts at most/]);
    await fails(total({ snapshot, part: "0/2" }), [2, /such as 2\/4/]);
    await fails(total({ snapshot, records: { signed: true } }), [2, /snapshot fixes/]);
    fs.writeFileSync(join(snapshot, "seed"), "other");
    await fails(total({ snapshot }), [2, /does not hash to its root/]);
    await fails(total({ snapshot: inHome("absent") }), [2, /not a whole snapshot/]);
  });

  it("merge parts and organisations into one proof, which the chain must confirm", async () => {
    const claim = claimOf("merged");
    const folder = inHome(`totals/merge-${hexFromBytes(claim.digest)}`);
    saveProof(folder, { claim, name: "merged" });
    const { file, sum } = await done(merge("bob", "alice-part-2", "carol", "alice-part-1"));
    assert.equal(sum, textFromUnits(centsOf("alice") + centsOf("bob") + centsOf("carol"), 2));
    assert.ok(!fs.existsSync(folder));
    chain.does(bob, anyOf(commitWire, recordedTotal("bob").entries[0].commitment));
    await fails(verify(file), [7, new RegExp(`no commitment of ${alice.address}`)]);
    chain.does(alice, anyOf(commitWire, recordedTotal("alice").entries[0].commitment));
    const all = `carol, ${bob.address},${alice.address}`;
    const json = await done(verify(file, all));
    assert.deepEqual([json.valid, json.sum, json.count], [true, sum, 38_918]);
    await fails(verify(file, `${all},${stranger.address}`), [7, /leaves out/]);
    await fails(verify(file, "carol"), [7, /not expected/]);
  });

  it("refuse to merge what overlaps or leaves a gap, before any proving", async () => {
    await fails(merge("alice", "merged"), [2, /counted twice/]);
    await fails(merge("alice", "alice-part-1", "alice-part-2"), [2, /counted twice/]);
    await fails(merge("alice-part-1", "alice-part-2", "alice-part-2"), [2, /in two parts/]);
    await fails(merge("alice-part-1", "bob"), [2, /no part proves chunk 2/]);
    await fails(merge("alice"), [2, /two proofs or more/]);
    await fails(merge("alice", "absent"), [2, /cannot be read/]);
    const forged = encodeProofFile({ ...recordedTotal("bob"), sum: 1n });
    await assert.rejects(mergeTotals([recorded("alice"), forged], { directory: wallet.home }), {
      code: "TOTAL_FALSE",
      message: /^proof 2: /,
    });
  });

  it("are verified by a program, unless the chain has other terms for the root", async () => {
    const { sum, commitments } = await (await createClient(chain)).verifyTotal(recorded("carol"));
    assert.deepEqual([sum, commitments[0].missing], [textFromUnits(centsOf("carol"), 2), 42]);
    const other = new WholeChain([alice.address, bob.address]);
    const { commitment } = recordedTotal("bob").entries[0];
    other.does(bob, anyOf(commitWire, { ...commitment, field: "debt" }));
    await assert.rejects((await createClient(other)).verifyTotal(recorded("bob")), {
      code: "TOTAL_FALSE",
      message: /other terms/,
    });
  });
}

const kept = (): number => fs.readdirSync(inHome("totals")).length;
const published = async (): Promise<number> =>
  (await done((context) => commands.listTotals(context, "carol"))).commitments.length;

function records(): void {
  let cluster: LoneCluster;
  let server: EtcdServer;
  let admin: Etcd3;
  let endpoint = "";
  const asked = (flags = {}) => ({ prefix: "/orders/", field: "sum", endpoint, ...flags });
  const commit = (flags) =>
    total({ records: asked({ commitOnly: true, ...flags }), output: undefined });
  const lenient = { decimals: "2", signed: true, missing: "zero" };
  before(async () => {
    cluster = new LoneCluster();
    const log = { write: () => undefined };
    server = createEtcdServer({ backend: cluster, host: "127.0.0.1", port: 0, log });
    await server.listen();
    endpoint = `127.0.0.1:${server.address.port}`;
    admin = new Etcd3({ hosts: endpoint });
    const values = ['{"sum": 10}', '{"sum": "2.50"}', '{"sum": -1}', "{}"];
    for (const [at, value] of values.entries()) await admin.put(`/orders/${at}`).value(value);
    await admin.put("/other").value("text");
  });

  after(async () => {
    admin.close();
    cluster.stop();
    await server.close();
  });

  it("name the record that cannot be summed, and the flag that allows it", async () => {
    await fails(commit({}), [2, /\/orders\/1 .* raise --decimals/]);
    await fails(commit({ decimals: "2" }), [2, /\/orders\/2 .* --signed/]);
    await fails(commit({ decimals: "2", signed: true }), [2, /\/orders\/3 .* --missing zero/]);
    await fails(commit({ ...lenient, prefix: "/" }), [2, /\/other .* not a JSON object/]);
    await fails(commit({ ...lenient, field: "typo" }), [2, /no record under/]);
    await fails(commit({ prefix: "/none/" }), [2, /no key begins/]);
    await fails(commit({ decimals: "19" }), [2, /0 to 18/]);
  });

  it("keep nothing after a refusal or a dry run", async () => {
    assert.equal((await done(commit(lenient), { dryRun: true })).dryRun, true);
    await fails(commit(lenient), [4, /said no/, { yes: false, answers: [false] }]);
    assert.deepEqual([kept(), await published()], [0, 1]);
  });

  it("resume an interrupted run without a second commitment, unless told to restart", async () => {
    await fails(total({ records: asked(lenient) }), [2, /prover build totals/]);
    await admin.put("/orders/4").value('{"sum": 100}');
    await fails(total({ records: asked(lenient) }), [2, /Resuming .* revision 6\./s]);
    assert.deepEqual([kept(), await published()], [1, 2]);
    await fails(total({ records: asked({ ...lenient, restart: true }) }), [2, /prover build/]);
    await fails(total({ records: asked(lenient) }), [2, /Resuming .* revision 7\./s]);
    assert.deepEqual([kept(), await published()], [2, 3]);
  });

  it("read an earlier revision as a user of the cluster, under new salts", async () => {
    await (await admin.user("root").create("other")).addRole("root");
    await admin.auth.authEnable();
    await fails(commit(lenient), [2, /name one with --user/]);
    const userPasswordFile = inHome("user-password");
    fs.writeFileSync(userPasswordFile, "other\r\n");
    const { snapshot, commitment } = await done(
      commit({ ...lenient, user: "root", userPasswordFile, revision: "6" }),
    );
    assert.deepEqual([commitment.count, commitment.missing, await published()], [4, 1, 4]);
    assert.equal((await readSnapshot(snapshot)).whole.sum, 1150n + 4n * 2n ** 95n);
    assert.equal(fs.statSync(snapshot).mode & 0o077, 0);
  });
}
