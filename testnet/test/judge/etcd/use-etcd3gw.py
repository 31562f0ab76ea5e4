"""Uses etcd3gw as an application would, and prints what each step gave. Argument: HOST:PORT."""

import sys

import etcd3gw

host, port = sys.argv[1].split(":")
client = etcd3gw.client(host=host, port=int(port), timeout=30)
client.session.trust_env = False

print("path", client.api_path)
print("status", client.status()["version"], [member["name"] for member in client.members()])

events, cancel = client.watch_prefix("/gw/")
print("put", client.put("/gw/a", "1"), client.get("/gw/a"))
print("create", client.create("/gw/b", "2"), client.create("/gw/b", "3"))
print("replace", client.replace("/gw/a", "1", "4"), client.replace("/gw/a", "1", "5"))
print("large", client.put("/gw/c", "x" * 1_000_000), len(client.get("/gw/c")[0]))
listed = client.get_prefix("/gw/", sort_order="descend", sort_target="key")
print("list", [(meta["key"], meta["version"]) for _, meta in listed])
print("delete", client.delete("/gw/a"), client.delete("/gw/a"))
for _ in range(5):
    event = next(events)
    print("event", event.get("type", "PUT"), event["kv"]["key"], len(event["kv"].get("value", "")))
cancel()

lease = client.lease(ttl=60)
client.put("/gw/leased", "6", lease=lease)
print("lease", lease.keys(), 0 < lease.ttl() <= 60, lease.refresh())
print("revoke", lease.revoke(), client.get("/gw/leased"), lease.refresh())

lock, rival = client.lock("job", ttl=60), client.lock("job", ttl=60)
print("lock", lock.acquire(), rival.acquire(), lock.is_acquired(), lock.refresh())
print("unlock", lock.release(), rival.acquire(), rival.release())
print("clear", client.delete_prefix("/gw/"), client.get_prefix("/gw/"))
