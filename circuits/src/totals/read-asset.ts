import { readFile } from "node:fs/promises";

export function readAsset(url: URL): Promise<Uint8Array> {
  return readFile(url);
}
