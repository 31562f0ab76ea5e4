/**
 * Test vectors that other projects publish. They are not in this repository: `PYRALOG_VECTORS` names
 * their folder. Tests that read them carry a tag in their title, by which `npm run judge` selects
 * them and `npm test` leaves them out. Without the folder they are skipped, and say why.
 */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "mocha";

const folder = process.env["PYRALOG_VECTORS"] ?? "";
const tag = "[vectors]";

export const hasVectors = folder !== "";

export function itWithVectors(title: string, test: () => void | Promise<void>): void {
  if (hasVectors) it(`${title} ${tag}`, test);
  else skip(title);
}

/** `define` runs only where the vectors are there, so it may read them. */
export function describeWithVectors(title: string, define: () => void): void {
  if (hasVectors) describe(`${title} ${tag}`, define);
  else skip(title);
}

export function readVectorText(path: string): string {
  return readFileSync(pathOf(path), "utf8");
}

export function listVectors(directory: string): readonly string[] {
  return readdirSync(pathOf(directory)).toSorted();
}

function pathOf(path: string): string {
  assert.ok(hasVectors, `${path} is read outside itWithVectors and describeWithVectors`);
  return join(folder, path);
}

function skip(title: string): void {
  it(`${title} ${tag}: skipped, since PYRALOG_VECTORS names no folder`);
}
