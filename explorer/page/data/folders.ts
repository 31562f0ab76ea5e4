/**
 * Lists a prefix as a file manager would: keys that share the next path segment are one row. A
 * folder is skipped by its key range, so its size does not matter. Keys are Latin-1 strings here.
 */

export interface Entry {
  readonly key: string;
  readonly value?: string;
  readonly mod_revision: string;
  readonly version?: string;
  readonly lease?: string;
}

export interface RangeRequest {
  readonly key: string;
  readonly range_end: string;
  readonly limit?: number;
  readonly keys_only?: boolean;
  readonly count_only?: boolean;
}

export type ReadRange = (request: RangeRequest) => Promise<{
  readonly kvs?: readonly Entry[];
  readonly more?: boolean;
  readonly count?: string;
}>;

/** `key` is in base64, as in an entry. */
interface Folder {
  readonly kind: "folder";
  readonly key: string;
  readonly keyCount: number;
  readonly isInternal: boolean;
}

export type Row = Folder | (Entry & { readonly kind: "key" });

export interface Listing {
  readonly rows: readonly Row[];
  /** The keys that the rows stand for. */
  readonly keyCount: number;
  /** Those, and the keys of all later pages. */
  readonly keysLeft: number;
  /** Where the next page starts, if there is one. */
  readonly next: string | undefined;
}

interface Group {
  /** Empty for a key that is in no folder. */
  readonly folder: string;
  readonly keys: string[];
}

export const pageSize = 25;
/** So few keys are quicker to read than to open as a folder. */
const unfoldedMax = 5;
const scanSize = 100;

export function isInternal(key: string): boolean {
  return key.startsWith("/pyralog-");
}

/** `prefix` is in base64, and `from` is the `next` of the page before. */
export async function listPage(
  read: ReadRange,
  place: { readonly prefix: string; readonly from: string | undefined },
): Promise<Listing> {
  const prefix = atob(place.prefix);
  const end = endOf(prefix);
  const groups: Group[] = [];
  let [from, keysLeft]: [string | undefined, number?] = [place.from ?? prefix];
  for (let room = pageSize; room > 0 && from !== undefined;) {
    const scan = await read({ ...spanOf(from, end), limit: scanSize, keys_only: true });
    keysLeft ??= Number(scan.count ?? 0);
    const found = groupsOf(prefix, scan.kvs?.map(({ key }) => atob(key)) ?? []);
    const taken = take(found, { room, hasMore: scan.more === true });
    groups.push(...taken.groups);
    [room, from] = [taken.room, taken.next];
    // A folder that ends the page may have been the last of the prefix.
    if (room === 0 && taken.isAfterFolder) from = await unlessEmpty(read, { from, end });
  }
  const rows = (await Promise.all(joinRuns(groups).map((group) => rowsOf(read, group)))).flat();
  const keyCount = rows.reduce((sum, row) => sum + (row.kind === "key" ? 1 : row.keyCount), 0);
  return { rows, keyCount, keysLeft: keysLeft ?? 0, next: from };
}

async function unlessEmpty(
  read: ReadRange,
  { from, end }: { readonly from: string | undefined; readonly end: string },
): Promise<string | undefined> {
  if (from === undefined) return undefined;
  const { kvs = [] } = await read({ ...spanOf(from, end), limit: 1, keys_only: true });
  return kvs.length === 0 ? undefined : from;
}

/** The request for all keys under a prefix in base64. */
export function rangeOf(prefix: string): RangeRequest {
  return spanOf(atob(prefix), endOf(atob(prefix)));
}

function spanOf(from: string, end: string): RangeRequest {
  return { key: btoa(from === "" ? "\0" : from), range_end: btoa(end) };
}

/** A prefix is UTF-8 or ends with a slash, so its last byte can be incremented. */
function endOf(prefix: string): string {
  if (prefix === "") return "\0";
  return prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
}

function groupsOf(prefix: string, keys: readonly string[]): readonly Group[] {
  const groups: Group[] = [];
  for (const key of keys) {
    const folder = folderOf(prefix, key);
    const last = groups.at(-1);
    if (folder !== "" && last?.folder === folder) last.keys.push(key);
    else groups.push({ folder, keys: [key] });
  }
  return groups;
}

/** Only text can be entered as a prefix, so other bytes make no folder. */
function folderOf(prefix: string, key: string): string {
  const segment = /^\/*[^/]+\//.exec(key.slice(prefix.length))?.[0] ?? "";
  const text = new TextDecoder().decode(Uint8Array.from(segment, (each) => each.charCodeAt(0)));
  return segment === "" || /[\ufffd\p{Cc}]/u.test(text) ? "" : prefix + segment;
}

/** Takes what fits from one scan. A group that is not folded comes back as single keys. */
function take(
  found: readonly Group[],
  limits: { readonly room: number; readonly hasMore: boolean },
): { groups: readonly Group[]; room: number; next: string | undefined; isAfterFolder: boolean } {
  const isFolded = ({ folder, keys }: Group): boolean =>
    folder !== "" && (keys.length > unfoldedMax || isInternal(folder));
  const last = found.at(-1);
  // The scan may have ended inside the last group, which the next scan then reads whole.
  const isCut = limits.hasMore && last !== undefined && !isFolded(last) && found.length > 1;
  const all = (isCut ? found.slice(0, -1) : found).flatMap((group) =>
    isFolded(group) ? [group] : group.keys.map((key) => ({ folder: "", keys: [key] })),
  );
  const groups = all.slice(0, limits.room);
  const room = limits.room - groups.length;
  const { folder = "", keys = [] } = groups.at(-1) ?? {};
  const isDone = groups.length === 0 || (!limits.hasMore && groups.length === all.length);
  const after = folder === "" ? `${keys[0]}\0` : endOf(folder);
  return { groups, room, next: isDone ? undefined : after, isAfterFolder: folder !== "" };
}

/** Joins neighbouring keys, whose values one request can read. */
function joinRuns(groups: readonly Group[]): readonly Group[] {
  const runs: Group[] = [];
  for (const { folder, keys } of groups) {
    const last = runs.at(-1);
    if (folder === "" && last?.folder === "") last.keys.push(...keys);
    else runs.push({ folder, keys: [...keys] });
  }
  return runs;
}

async function rowsOf(read: ReadRange, { folder, keys }: Group): Promise<readonly Row[]> {
  if (folder === "") {
    const span = spanOf(keys[0] ?? "", `${keys.at(-1)}\0`);
    const { kvs = [] } = await read({ ...span, limit: pageSize });
    return kvs.map((entry) => ({ ...entry, kind: "key" }));
  }
  const { count = 0 } = await read({ ...spanOf(folder, endOf(folder)), count_only: true });
  const keyCount = Number(count);
  return [{ kind: "folder", key: btoa(folder), keyCount, isInternal: isInternal(folder) }];
}
