import { nodeOnly } from "#platform";

export const connectData = nodeOnly(
  "connectData speaks gRPC, which a browser cannot: fetch() the cluster's JSON gateway " +
    "(/v3/kv/range) through your own server, or read and write with sendAcross",
);
