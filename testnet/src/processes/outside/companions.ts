/** Which programs of other projects run beside each node of a local network. */
import type { SupervisorOptions } from "../supervisor.ts";

export const companionsOf: SupervisorOptions["companionsOf"] = () => [];
