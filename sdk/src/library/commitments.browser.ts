import { nodeOnly } from "#platform";

const message = "data commitments keep their records in files: make this call in Node";

export const commit = nodeOnly(message);
export const prove = nodeOnly(message);
export const verify = nodeOnly(message);
