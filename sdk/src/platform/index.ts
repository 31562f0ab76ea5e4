/**
 * What differs between Node and browsers. A bundler for browsers puts each `x.browser.ts` in the
 * place of `x.ts`, by the `browser` field of package.json.
 */
export { cacheDirectoryOf, isFile, readCached, withLock, writeCached } from "./cache.ts";
export { nodeOnly, randomBytes, sleep } from "./common.ts";
