import { nodeOnly } from "#platform";

export const openCircuit = nodeOnly("a page has no folders: pass `{ prove }` as the circuit");
