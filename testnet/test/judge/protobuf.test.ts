/** Buf compiles `proto/`, and talks to the data port and the chain's codec through the result. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { after, before, describe, it } from "mocha";
import { etcd } from "@pyralog/chain/codec";
import { acrossWires } from "@pyralog/chain/modules";
import { aDataPort, type DataPort } from "../e2e/a-data-port.ts";

const root = fileURLToPath(new URL("../../../", import.meta.url));
const bufPath = join(root, "testnet/tools/.bin/buf");
const proto = join(root, "proto");
const hasBuf = existsSync(bufPath);
const missing = hasBuf ? "" : " (skipped: no Buf; run testnet/tools/install-programs.sh)";

describe(`the .proto files compiled by Buf${missing}`, () => {
  const stops: (() => Promise<void> | void)[] = [];
  let cwd = "";
  let dataPort: DataPort;

  async function buf(...args: readonly string[]): Promise<string> {
    const env = { ...process.env, BUF_CACHE_DIR: join(cwd, "cache") };
    return (await promisify(execFile)(bufPath, args, { cwd, env })).stdout;
  }

  function call(method: string, request: object): Promise<string> {
    const url = `http://127.0.0.1:${dataPort.port}/pyralog.cluster.v1.${method}`;
    const transport = ["--protocol=grpc", "--http2-prior-knowledge"];
    return buf("curl", "--schema=image.binpb", ...transport, "-d", JSON.stringify(request), url);
  }

  before(async function () {
    if (!hasBuf) {
      assert.notEqual(process.env["CI"], "true", "Buf must be there under CI=true");
      this.skip();
    }
    cwd = mkdtempSync(join(tmpdir(), "pyralog-buf-"));
    stops.push(() => rmSync(cwd, { recursive: true }));
    dataPort = await aDataPort();
    stops.push(() => dataPort.stop());
    await buf("build", proto, "--output=image.binpb");
  });

  after(async () => {
    for (const stop of stops) await stop();
  });

  it("make a unary call with an enumeration", async () => {
    const request = { kind: "ID_KIND_SESSION", count: 3 };
    const one = JSON.parse(await call("Ids/Allocate", request));
    const next = JSON.parse(await call("Ids/Allocate", request));
    assert.equal(one.count, 3);
    assert.ok(BigInt(next.first) >= BigInt(one.first) + 3n);
  });

  it("write and read through streams that carry etcd's types", async () => {
    const [key, value] = [btoa("key"), btoa("value")];
    const batch = { client: "7", sequence: "1", puts: [{ key, value }] };
    const { header, sequence } = JSON.parse(await call("Bulk/Ingest", batch));
    assert.equal(sequence, "1");
    const { replies } = JSON.parse(await call("Bulk/Read", { reads: [{ key }] }));
    const { revision } = header;
    assert.deepEqual(replies[0].kvs, [
      { key, value, createRevision: revision, modRevision: revision, version: "1" },
    ]);
  });

  it("encode a chain message in the canonical form that the chain requires", async () => {
    const payments = [{ to: "bob", amount: [{ denom: "apyr", amount: "5" }] }];
    const message = { sender: "alice", payments };
    writeFileSync(join(cwd, "message.json"), JSON.stringify({ ...message, deadline: "9" }));
    const type = `--type=${acrossWires.submitWire.name}`;
    await buf("convert", "image.binpb", type, "--from=message.json", "--to=message.binpb");
    const bytes = new Uint8Array(readFileSync(join(cwd, "message.binpb")));
    const decoded = acrossWires.submitWire.decode(bytes, { unknown: "reject", strict: true });
    assert.deepEqual(decoded, { ...message, parts: [], deadline: 9n });
  });

  it("are not needed with reflection, which opens no data without a user", async () => {
    const guarded = await aDataPort();
    const { backend, port } = guarded;
    stops.push(() => guarded.stop());
    await backend.propose({
      authUserAdd: { ...etcd.authUserAddRequestWire.empty(), name: "root" },
    });
    await backend.propose({ authRoleAdd: { name: "root" } });
    await backend.propose({ authUserGrantRole: { user: "root", role: "root" } });
    await backend.propose({ authEnable: {} });
    const curl = ["curl", "--protocol=grpc", "--http2-prior-knowledge"];
    const url = `http://127.0.0.1:${port}`;
    assert.match(await buf(...curl, "--list-methods", url), /^etcdserverpb\.KV\/Range$/m);
    await assert.rejects(buf(...curl, "-d", '{"key":"YQ=="}', `${url}/etcdserverpb.KV/Range`), {
      stderr: /user name is empty/,
    });
  });
});
