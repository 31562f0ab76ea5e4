import { nodeOnly } from "#platform";

const message = "a replica goes through a cluster's data port: make this call in Node";

export const offer = nodeOnly(message);
export const accept = nodeOnly(message);
export const restore = nodeOnly(message);
export const clean = nodeOnly(message);
