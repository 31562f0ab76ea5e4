/** `restore`, `backup list` and `backup verify` on a directory that a real table has shipped to. */
import assert from "node:assert/strict";
import { existsSync, globSync, mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { generateIdentity, identityToRecipient } from "age-encryption";
import { Command } from "commander";
import { after, before, describe, it } from "mocha";
import { loadConfig, saveSettings } from "#config";
import { decodeHead, encodeHead } from "../../src/backup/format.ts";
import { loadCredentials } from "../../src/backup/stores/s3-credentials.ts";
import { defineBackup } from "../../src/commands/backup/define-backup.ts";
import { targetOf } from "../../src/commands/backup/store-access.ts";
import { withStoredMember } from "../../src/commands/cluster/stored-member.ts";
import { foundCluster } from "../../src/commands/cluster/data-directory.ts";
import { doctor } from "../../src/commands/doctor/doctor.ts";
import { init } from "../../src/commands/init.ts";
import { openShipper } from "../../src/runtime/cluster/open-shipper.ts";
import { put } from "../cluster/drivers/a-cluster.ts";
import { recordsOf } from "./a-backup.ts";

const keys = (name: string): string =>
  `aws_access_key_id=${name}\r\naws_secret_access_key = s/+=\r\n`;

describe("the commands of a continuous backup", function () {
  this.timeout(120_000);
  let root = "";
  let recipient = "";
  let scratches = 0;
  const at = (name: string): string => join(root, name);

  /** A word with a leading `@` is a path in the test's directory. */
  async function run(home: string, line: string): Promise<string> {
    let printed = "";
    const program = new Command().exitOverride();
    const print = (text: string): string => (printed += text);
    defineBackup(program, { home: () => at(home), print, atDataPort: (command) => command });
    const words = line.split(" ").map((word) => (word.startsWith("@") ? at(word.slice(1)) : word));
    await program.parseAsync(words, { from: "user" });
    return printed;
  }

  const placesOf = (home: string) => ({ home: at(home), scratch: at(`scratch-${scratches++}`) });
  const recordsIn = (home: string): Promise<string> =>
    withStoredMember(placesOf(home), async ({ machine }) => recordsOf(machine).join());

  /** Writes to a copy of the home's cluster, which ships as the home's settings say. */
  async function ship(home: string, values: readonly string[]): Promise<void> {
    await withStoredMember(placesOf(home), async (member) => {
      const log = { write: () => undefined };
      const shipper = await openShipper(loadConfig({ home: at(home) }), { member, log });
      while (shipper?.status.lastSuccessMs === 0) await sleep(20);
      for (const value of values) await put(member, ["key", value]);
      await shipper?.stop();
    });
  }

  async function create(home: string, settings: Record<string, string>): Promise<void> {
    await init({ home: at(home), settings: { mode: "single", ...settings } });
    const empty = { file: undefined, found: { kind: "absent" }, bumpRevision: 0 } as const;
    await foundCluster(loadConfig({ home: at(home) }), empty);
  }

  before(async () => {
    root = mkdtempSync(join(tmpdir(), "pyralog-continuous-"));
    const identity = await generateIdentity();
    recipient = await identityToRecipient(identity);
    writeFileSync(at("key"), `\uFEFF# public key: ${recipient}\r\n${identity}\r\n`);
    writeFileSync(at("other-key"), await generateIdentity());
    await create("a", { "backup.url": at("store"), "backup.recipients": recipient });
    await ship("a", ["first secret", "second secret"]);
  });

  after(() => rmSync(root, { recursive: true, force: true }));

  it("store nothing in the clear, and verify against the cluster's hashes", async () => {
    const files = readdirSync(at("store"), { recursive: true, withFileTypes: true });
    for (const file of files.filter((one) => one.isFile())) {
      assert.doesNotMatch(readFileSync(join(file.parentPath, file.name), "latin1"), /secret|priv/);
    }
    assert.match(await run("a", "backup list"), /revisions 1 to 3\n.* encrypted, with keys/);
    assert.match(await run("none", "backup verify @store -i @key"), /revision 3\nhash \d+ at/);
  });

  it("restore keys and records into an empty home, and records alone into a used one", async () => {
    const made = JSON.parse(await run("b", "restore @store -i @key --to-revision 2 --json"));
    assert.deepEqual([made.restoredRevision, made.signing, made.idEpoch], ["2", "off", 2]);
    assert.equal(await recordsIn("b"), "key=first secret");
    const [ours, theirs] = ["a", "b"].map((home) =>
      readFileSync(at(`${home}/config/node_key.json`)),
    );
    assert.deepEqual(ours, theirs);
    await ship("b", ["third"]);
    saveSettings(at("b"), { moniker: "kept" });
    await assert.rejects(run("b", "restore @store -i @key"), { code: "DATA_PRESENT" });
    await run("b", "restore @store -i @key --replace");
    assert.equal(await recordsIn("b"), "key=third");
    assert.equal(loadConfig({ home: at("b") }).general.moniker, "kept");
    const earlier = JSON.parse(await run("c", "restore @store -i @key --to-revision 3 --json"));
    assert.equal(earlier.idEpoch, 3, "above the epoch of the later timeline");
  });

  it("count a timeline that has no snapshot yet, and say that its changes are lost", async () => {
    await create("f", { "backup.url": at("f-store") });
    await ship("f", ["old"]);
    const known = readdirSync(at("f-store/heads"));
    await run("f", "restore @f-store --replace");
    await ship("f", ["new"]);
    for (const name of readdirSync(at("f-store/heads")).filter((one) => !known.includes(one))) {
      const path = at(`f-store/heads/${name}`);
      const head = decodeHead(readFileSync(path)) ?? assert.fail(name);
      writeFileSync(path, encodeHead({ ...head, snapshots: [] }));
    }
    await init({ home: at("g"), settings: { mode: "single" } });
    assert.match(await run("g", "restore @f-store"), /later changes are lost[^]*have epoch 3;/);
  });

  it("name the last time that a missing or altered segment leaves", async () => {
    await create("gap", { "backup.url": at("gap-store"), "backup.interval": "100ms" });
    const segments = (): string[] => globSync(at("gap-store/*/changes/*.seg")).toSorted();
    await withStoredMember(placesOf("gap"), async (member) => {
      const log = { write: () => undefined };
      const shipper = await openShipper(loadConfig({ home: at("gap") }), { member, log });
      while (shipper?.status.lastSuccessMs === 0) await sleep(20);
      for (const value of ["early", "early", "lost"]) {
        await put(member, ["key", value]);
        while (!segments().some((path) => path.endsWith(`-${member.machine.revision}.seg`))) {
          await sleep(20);
        }
      }
      await shipper?.stop();
    });
    const path = segments().find((one) => one.endsWith("-4.seg")) ?? assert.fail();
    for (const damage of [() => writeFileSync(path, "altered"), () => rmSync(path)]) {
      damage();
      const message = await run("gap", "restore @gap-store --replace").catch(String);
      const flag = /before it: (--to-time \S+)$/.exec(message)?.[1] ?? assert.fail(message);
      await run("gap", `restore @gap-store --replace ${flag}`);
      assert.equal(await recordsIn("gap"), "key=early");
    }
  });

  it("read a time in the usual notations of its zone", () => {
    const timeMs = Date.UTC(2026, 4, 1, 12);
    for (const time of ["12:00 UTC", "12:00:00 gmt", "14:00:00.0001+02", "06:30:00 -0530"]) {
      assert.deepEqual(targetOf({ toTime: `2026-05-01 ${time}` }), { kind: "time", timeMs });
    }
  });

  it("tell a listed member its address, and which files it lacks", async () => {
    await init({ home: at("listed"), settings: { mode: "single" } });
    saveSettings(at("listed"), {
      "bootstrap.file": at("key"),
      "bootstrap.address": "db2.example.com",
      "bootstrap.secret_file": at("secret"),
    });
    const text = await run("listed", "restore @store -i @key --fence");
    assert.match(text, /bootstrap.address is db2.example.com:2380[^]*provide \S+secret, which/);
    assert.doesNotMatch(text, /member add|cluster reset|which bootstrap.file/);
  });

  it("need a home for a backup that is not encrypted", async () => {
    await create("clear", { "backup.url": at("clear-store") });
    await ship("clear", ["open"]);
    await assert.rejects(run("d", "restore @clear-store"), /holds no keys.*init --mode single/);
    await init({ home: at("d"), settings: { mode: "single" } });
    await run("d", "restore @clear-store");
    assert.equal(await recordsIn("d"), "key=open");
  });

  it("are checked by doctor, unless their settings have a mistake", async () => {
    const findingIn = async (home: string): Promise<string> =>
      /^\w+ +backup .*/m.exec((await doctor({ home: at(home) })).text)?.[0] ?? "none";
    await create("idle", {
      "cluster.laddr": "tcp://127.0.0.1:0",
      "cluster.peer_laddr": "tcp://127.0.0.1:0",
      "instrumentation.prometheus": "false",
    });
    assert.match(await findingIn("idle"), /^ok .* is off/);
    saveSettings(at("idle"), { "backup.url": at("store") });
    assert.match(await findingIn("idle"), /^warn .* no backup of this cluster/);
    saveSettings(at("idle"), { "backup.url": at("key") });
    assert.match(await findingIn("idle"), /^warn .* cannot be used: ENOTDIR/);
    const path = at("idle/config/config.toml");
    writeFileSync(path, readFileSync(path, "utf8").replace("s3_endpoint", "s3_endpont"));
    assert.equal(await findingIn("idle"), "none");
    await assert.rejects(run("idle", "backup list"), /s3_endpont/);
  });

  for (const [line, message] of [
    ["restore @store", /is encrypted; .* --identity/],
    ["restore @store -i @other-key", /encrypted to other recipients/],
    ["restore @store -i @a/config/app.toml", /line \d+ is not an AGE-SECRET-KEY/],
    ["restore @store -i @key --to-time 2020-01-01T00:00:00Z", /outside.*\n.* revisions 1 to 3/],
    ["restore @store --to-time 2026-01-01T00:00:00", /with its zone/],
    ["restore @store --to-time 2026-02-30T00:00:00Z", /with its zone/],
    ["restore @store --to-revision 1.5", /whole number/],
    ["restore @store --to-revision 2 --to-time 2026-01-01T00:00:00Z", /not both/],
    ["restore @store --from 123", /holds no 123/],
    ["restore @key --to-revision 2", /need a continuous backup/],
    ["restore @a", /holds no backup/],
    ["backup list ftp://127.0.0.1/x", /neither an absolute path nor/],
    ["backup list @store --no-chain", /for saving a file/],
  ] as const) {
    it(`refuse \`${line}\`, and leave no home`, async () => {
      await assert.rejects(run("refused", line), message);
      assert.ok(!existsSync(at("refused")));
    });
  }

  it("encrypt a backup file, and refuse it when it is cut off", async () => {
    await assert.rejects(run("b", "backup @file --recipient age1typo"), /--recipient is not/);
    assert.match(await run("b", "backup @file"), new RegExp(`encrypted to ${recipient}`));
    await assert.rejects(run("e", "restore @file"), { code: "BACKUP_ENCRYPTED" });
    assert.match(await run("e", "backup verify @file -i @key"), /its records restore/);
    writeFileSync(at("cut"), readFileSync(at("file")).subarray(0, -1));
    await assert.rejects(run("e", "restore @cut -i @key"), /damaged or cut off/);
    await run("e", "restore @file -i @other-key -i @key");
    assert.equal(await recordsIn("e"), "key=third");
  });

  it("save a file named `list` where there is no continuous backup", async () => {
    await init({ home: at("plain"), settings: { mode: "single" } });
    const directory = process.cwd();
    process.chdir(root);
    await run("plain", "backup list --no-chain").finally(() => process.chdir(directory));
    assert.match(await run("plain", "backup verify @list"), /matches its checksum/);
  });

  it("refuse settings that cannot work", () => {
    const external = { "cluster.engine": "etcd", "cluster.endpoints": "http://127.0.0.1:1" };
    for (const [flags, message] of [
      [{ ...external, mode: "network" }, /cannot back up the records of an external etcd/],
      [{ mode: "network", "cluster.laddr": "" }, /this node has none/],
      [{ "backup.url": "backups" }, /neither an absolute path/],
      [{ "backup.recipients": recipient.slice(0, -1) }, /not an X25519 public key/],
    ] as const) {
      assert.throws(() => loadConfig({ home: at("a"), flags }), message);
    }
  });

  it("read the default profile of a credentials file", async () => {
    writeFileSync(at("aws"), `\uFEFF[default]\r\n${keys("ours")}[other]\r\n${keys("theirs")}`);
    const { accessKeyId, secretAccessKey } = await loadCredentials(at("aws"));
    assert.deepEqual([accessKeyId, secretAccessKey], ["ours", "s/+="]);
    await assert.rejects(loadCredentials(at("key")), /has no default aws_access_key_id/);
  });

  it("work on a copy of a cluster whose directory is a symbolic link", async () => {
    await create("linked", {});
    renameSync(at("linked/data/cluster"), at("second-disk"));
    symlinkSync(at("second-disk"), at("linked/data/cluster"));
    const records = await recordsIn("linked");
    await withStoredMember(placesOf("linked"), (member) => put(member, ["key", "copy only"]));
    assert.equal(await recordsIn("linked"), records);
  });
});
