/** Starts the page, and keeps what all its views share up to date. */
import type { Site } from "@pyralog/explorer/api";
import { render } from "preact";
import { App, isStarted } from "./app.tsx";
import { followChain } from "./chain/head.ts";
import { followValidators } from "./chain/validators.ts";
import { followMap } from "./parts/cluster-map.tsx";
import { route } from "./route.ts";
import { fetchJson, poll, site } from "./site.ts";

render(<App />, document.body);

void poll(async () => {
  if (!isStarted.value) site.value = await fetchJson<Site>("explorer.json");
  isStarted.value = true;
  if (site.value.rpc === undefined) return followMap();
  await followChain();
  await followValidators();
});

// The map may wait for nodes that are down, which must not hold up the blocks.
let isMapLoading = false;
setInterval(() => {
  const { rpc, node } = site.value;
  const isShown = node !== undefined && route.value.page === "" && !document.hidden;
  if (rpc === undefined || !isShown || isMapLoading) return;
  isMapLoading = true;
  // The chain's poll reports a lost connection.
  void Promise.allSettled([followMap()]).finally(() => (isMapLoading = false));
}, 1_000);
