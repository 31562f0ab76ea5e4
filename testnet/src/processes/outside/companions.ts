/** Which programs of other projects run beside each node of a local network. */
import type { SupervisorOptions } from "../supervisor.ts";
import { cometbftBeside } from "./cometbft.ts";
import { etcdBeside } from "./etcd.ts";

export const companionsOf: SupervisorOptions["companionsOf"] = (...placed) => [
  ...cometbftBeside(...placed),
  ...etcdBeside(...placed),
];
