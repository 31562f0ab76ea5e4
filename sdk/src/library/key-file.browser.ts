import { nodeOnly } from "#platform";

export const accountFromKeyFile = nodeOnly(
  "a browser cannot open a key file by its path: use accountFromPhrase, or a wallet extension",
);
