/** What npm's `etcd3` must be able to do, with one node and with three. */
import assert from "node:assert/strict";
import {
  EtcdLockFailedError,
  EtcdPermissionDeniedError,
  Range,
  type Etcd3,
  type IOptions,
} from "etcd3";
import { it } from "mocha";

/** Gives a new client each time. The suite closes them. */
type Connect = (options?: Partial<IOptions>) => Etcd3;

export function itServesKeys(client: Connect): void {
  it("writes, reads and deletes", async () => {
    const data = client();
    await data.put("a/1").value("one");
    await data.put("a/2").value("two");
    assert.deepEqual(await data.getAll().prefix("a/").strings(), { "a/1": "one", "a/2": "two" });
    const { deleted } = await data.delete().prefix("a/");
    assert.equal(deleted, "2");
    assert.equal(await data.get("a/1"), null);
  });

  it("writes under a condition", async () => {
    const data = client();
    const create = data.if("b", "Create", "==", 0).then(data.put("b").value("first"));
    assert.equal((await create.commit()).succeeded, true);
    assert.equal((await create.commit()).succeeded, false);
  });

  it("watches keys", async () => {
    const data = client();
    const watcher = await data.watch().prefix("c/").create();
    const seen = new Promise((resolve) => {
      watcher.on("put", (record) => resolve(`${record.key.toString()}=${record.value.toString()}`));
    });
    await data.put("c/1").value("new");
    assert.equal(await seen, "c/1=new");
    await watcher.cancel();
  });

  it("keeps keys on a lease, and lets them go with it", async () => {
    const data = client();
    const lease = data.lease(10);
    await lease.put("d").value("leased");
    assert.equal(await data.get("d"), "leased");
    await lease.revoke();
    assert.equal(await data.get("d"), null);
  });

  it("locks, one at a time", async () => {
    const data = client();
    const held = await data.lock("e").acquire();
    await assert.rejects(client().lock("e").acquire(), EtcdLockFailedError);
    await held.release();
    await (await client().lock("e").acquire()).release();
  });
}

export function itServesUsers(client: Connect): void {
  it("signs in, and may do what its role allows", async () => {
    const admin = client();
    const role = await admin.role("reader").create();
    await role.grant({ permission: "Read", range: Range.prefix("f/") });
    const mia = await admin.user("mia").create("pass");
    await mia.addRole("reader");
    await (await admin.user("root").create("secret")).addRole("root");
    await admin.auth.authEnable();
    const reader = client({ auth: { username: "mia", password: "pass" } });
    assert.equal(await reader.get("f/1"), null);
    await assert.rejects(reader.put("f/1").value("x").exec(), EtcdPermissionDeniedError);
    await client({ auth: { username: "root", password: "secret" } }).auth.authDisable();
  });
}
