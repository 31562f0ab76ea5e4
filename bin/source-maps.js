/**
 * Loaded before the entry of every process in a clone: stack traces name source files instead of
 * bundles. A map is read when a trace first needs it. Node's `--enable-source-maps` reads them all
 * at the start, which costs a node half a second and 60 MB.
 */
import { existsSync, readFileSync } from "node:fs";
import { SourceMap } from "node:module";

const positionInBundle = /file:\/\/\S+\/bundles\/\w+\/[\w.-]+\.mjs:\d+:\d+/g;

/** @type {Map<string, SourceMap | undefined>} by the address of the bundle's file */
const maps = new Map();

// oxlint-disable-next-line typescript/unbound-method -- Node's formatter has no `this`
const format = Error.prepareStackTrace;
Error.prepareStackTrace = (error, calls) => {
  const trace = String(format(error, calls));
  return isLostConnection(error) ? trace : trace.replaceAll(positionInBundle, positionInSource);
};

/**
 * Node reads the trace of each failed write to a stream. Reading a map for it would stall a member
 * for 100 ms, just when another has gone.
 * @param {Error} error
 */
function isLostConnection(error) {
  return "code" in error && (error.code === "EPIPE" || error.code === "ECONNRESET");
}

/** @param {string} position */
function positionInSource(position) {
  const [, file = "", line, column] = /^(.+):(\d+):(\d+)$/.exec(position) ?? [];
  if (!maps.has(file)) maps.set(file, loadMap(new URL(`${file}.map`)));
  /** @type {Partial<import("node:module").SourceOrigin>} */
  const origin = maps.get(file)?.findOrigin(Number(line), Number(column)) ?? {};
  if (origin.fileName === undefined) return position;
  return `${new URL(origin.fileName, file).href}:${origin.lineNumber}:${origin.columnNumber}`;
}

/** @param {URL} path */
function loadMap(path) {
  return existsSync(path) ? new SourceMap(JSON.parse(readFileSync(path, "utf8"))) : undefined;
}
