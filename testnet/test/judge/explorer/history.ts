import type { LocalNetwork } from "../../e2e/a-local-network.ts";
import type { Visitor } from "./a-visitor.ts";

export async function verifiesHistory(visitor: Visitor, network: LocalNetwork): Promise<void> {
  const { page } = visitor;
  const post = (route: string, fields: Readonly<Record<string, string>>): Promise<Response> => {
    const encoded = Object.entries(fields).map(([name, text]) => [name, btoa(text)]);
    const request = { method: "POST", body: JSON.stringify(Object.fromEntries(encoded)) };
    return fetch(`http://${network.ready.clusters[0]?.nodes[0]?.etcd}/v3/${route}`, request);
  };
  await post("history/enable", { prefix: "/ledger/" });
  for (const value of ["<img id=injected>", "paid 100", "paid 120"]) {
    await post("kv/put", { key: "/ledger/42", value });
  }
  await visitor.open("history/%2Fledger%2F42");
  await visitor.sees("✓ Verified");
  await visitor.finds("tr:has-text('paid 120') button");
  await visitor.audit("history");
  await page.route("**/history/changes", async (route) => {
    const body = (await (await route.fetch()).text()).replace(btoa("paid 100"), btoa("paid 900"));
    await route.fulfill({ body, contentType: "application/json" });
  });
  await visitor.sees("another history than it has anchored");
  await page.unrouteAll({ behavior: "ignoreErrors" });
}
