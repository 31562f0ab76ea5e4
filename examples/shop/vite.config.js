// The library needs no plugin and no polyfill. This only passes /rpc on to the local network, so
// that the node need not allow the page's origin.
import { readFileSync } from "node:fs";

const home = process.env.PYRALOG_HOME ?? ".pyralog";
const [c0] = JSON.parse(readFileSync(`${home}/network.json`, "utf8")).clusters;

export default {
  server: {
    proxy: { "/rpc": { target: c0.nodes[0].rpc, changeOrigin: true, rewrite: () => "/" } },
  },
};
