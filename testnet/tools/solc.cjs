#!/usr/bin/env node
// The two commands of the native Solidity compiler that Forge uses, over npm's `solc`.
const { readFileSync } = require("node:fs");
const solc = require("solc");

if (process.argv.includes("--version")) {
  process.stdout.write(`Version: ${solc.version()}\n`);
} else if (process.argv.includes("--standard-json")) {
  process.stdout.write(solc.compile(readFileSync(0, "utf8")));
} else {
  process.stderr.write("usage: solc --version | --standard-json\n");
  process.exitCode = 2;
}
