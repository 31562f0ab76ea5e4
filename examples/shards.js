// Reads and writes a key at the shard that owns it. In a project that has installed the package:
//   npx pyralog-testnet start --shards 2
//   npx pyralog shard move /a/ s1
// With users on, also give connectData a `user: { name, password }`.
import { connectData } from "pyralog-network/client";

const data = await connectData({ endpoints: [process.argv[2] ?? "127.0.0.1:2379"] });
for (const key of ["/a/greeting", "/greeting"]) {
  await data.put(key, "hello");
  console.log(`${key} = ${await data.get(key)}, served by ${data.endpointOf(key)}`);
}
data.close();
