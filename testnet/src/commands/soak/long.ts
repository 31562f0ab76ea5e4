/** The long form of every test that has a short one for CI (`chain/test/sized.ts`). */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline/promises";
import { fileURLToPath } from "node:url";
import type { SoakOptions, SoakReport } from "./suite.ts";

const root = fileURLToPath(new URL("../../../../", import.meta.url));

export function soakLong({ say }: SoakOptions): Promise<SoakReport> {
  const files = globSync("*/test/**/*.test.ts", { cwd: root }).filter((path) =>
    /\/sized\.ts";|\/\/ Long form only/.test(readFileSync(join(root, path), "utf8")),
  );
  return runLong(files, { say });
}

/** Runs test files, named from the repository's root, in their long form. */
export async function runLong(
  files: readonly string[],
  { say, seed }: Pick<SoakOptions, "say"> & { readonly seed?: number },
): Promise<SoakReport> {
  const seeded = seed === undefined ? {} : { PYRALOG_SEED: String(seed) };
  const mocha = ["node_modules/mocha/bin/mocha.js", "--parallel", "--jobs=2"];
  const child = spawn(process.execPath, [...mocha, ...files], {
    cwd: root,
    env: { ...process.env, ...seeded, PYRALOG_LONG: "1" },
    stdio: ["ignore", "pipe", "inherit"],
  });
  const closed = once(child, "close");
  let counts = "no test ran";
  for await (const line of createInterface({ input: child.stdout })) {
    if (line.startsWith("tests: ")) counts = `${files.length} files, ${line}`;
    say(line);
  }
  const [code] = await closed;
  return { seeds: "fixed", counts, failures: code === 0 ? [] : ["a test failed"] };
}
