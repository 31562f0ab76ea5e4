/** `npm run proto`: replaces `proto/pyralog` by what the field tables say now. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { generateProto } from "./generate.ts";

const folder = new URL("../../proto/", import.meta.url);
const files = generateProto();
rmSync(new URL("pyralog", folder), { recursive: true, force: true });
for (const [path, text] of files) {
  const file = new URL(path, folder);
  mkdirSync(new URL(".", file), { recursive: true });
  writeFileSync(file, text);
}
process.stdout.write(`Wrote ${files.size} files to proto/.\n`);
