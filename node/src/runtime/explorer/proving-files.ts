/**
 * Finds the files with which the page proves private payments, in the user's cache of keys. Only a
 * development node builds them, once: elsewhere no visitor can make a node compile or download.
 */
import { existsSync } from "node:fs";

type Found = Promise<string | undefined>;

export function provingFileFinder({ isDev }: { readonly isDev: boolean }): (name: string) => Found {
  /** Searches under way, and their hits, since a search hashes the file. */
  const searches = new Map<string, Found>();
  let built: Promise<unknown> | undefined;
  const search = async (name: string): Found => {
    const { findBrowserFile, prepareBrowserFiles } = await import("@pyralog/circuits/prover");
    const found = await findBrowserFile(name);
    if (found !== undefined || !isDev) return found;
    await (built ??= Promise.allSettled([prepareBrowserFiles()]));
    return findBrowserFile(name);
  };
  return async (name) => {
    const found = searches.get(name) ?? search(name);
    searches.set(name, found);
    const [settled] = await Promise.allSettled([found]);
    const path = settled.status === "fulfilled" ? settled.value : undefined;
    if (path !== undefined && existsSync(path)) return path;
    searches.delete(name);
    return undefined;
  };
}
