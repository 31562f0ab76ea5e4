/**
 * Finds the members whose range contains a key. An interval tree in an array, rebuilt after ranges
 * are added or removed. Members with the same range form one group.
 */
import { defined } from "@pyralog/chain/base";
import { isSingle, type KeyRange } from "./key-range.ts";

interface Group<Member> {
  readonly range: KeyRange;
  readonly members: Set<Member>;
  /** The greatest range end in its subtree. */
  latest: string;
}

/** Sorted by first key. A subtree is a slice of the array, with its root in the middle. */
type Tree<Member> = readonly Group<Member>[];
type Stretch = readonly [start: number, end: number];

export class RangeIndex<Member> {
  /** A single key needs no tree: most watches are of one. */
  readonly #singles = new Map<string, Set<Member>>();
  readonly #groups = new Map<string, Group<Member>>();
  #tree: Tree<Member> | undefined;

  add(range: KeyRange, member: Member): void {
    if (isSingle(range)) {
      const members = this.#singles.get(range.from);
      if (members === undefined) this.#singles.set(range.from, new Set([member]));
      else members.add(member);
      return;
    }
    const group = this.#groups.get(nameOf(range));
    if (group !== undefined) {
      group.members.add(member);
      return;
    }
    this.#groups.set(nameOf(range), { range, members: new Set([member]), latest: "" });
    this.#tree = undefined;
  }

  delete(range: KeyRange, member: Member): void {
    if (isSingle(range)) {
      const members = this.#singles.get(range.from);
      members?.delete(member);
      if (members?.size === 0) this.#singles.delete(range.from);
      return;
    }
    const members = this.#groups.get(nameOf(range))?.members;
    members?.delete(member);
    if (members?.size !== 0) return;
    this.#groups.delete(nameOf(range));
    this.#tree = undefined;
  }

  /** The members whose range contains the key. */
  at(key: string): readonly Member[] {
    const found = [...(this.#singles.get(key) ?? [])];
    if (this.#groups.size === 0) return found;
    this.#tree ??= treeOf([...this.#groups.values()]);
    collect({ tree: this.#tree, key, found }, [0, this.#tree.length]);
    return found;
  }
}

function nameOf({ from, to }: KeyRange): string {
  return `${String(from.length)} ${from}${to}`;
}

function treeOf<Member>(groups: Tree<Member>): Tree<Member> {
  const tree = groups.toSorted((one, other) => (one.range.from < other.range.from ? -1 : 1));
  setLatest(tree, [0, tree.length]);
  return tree;
}

/** Returns the greatest range end in the slice. Recursion depth is the tree's height. */
function setLatest<Member>(tree: Tree<Member>, [start, end]: Stretch): string {
  if (start === end) return "";
  const middle = (start + end) >> 1;
  const group = defined(tree[middle], "a stretch lies in the tree");
  const below = [setLatest(tree, [start, middle]), setLatest(tree, [middle + 1, end])];
  group.latest = below.reduce((one, other) => (one > other ? one : other), group.range.to);
  return group.latest;
}

interface Question<Member> {
  readonly tree: Tree<Member>;
  readonly key: string;
  readonly found: Member[];
}

function collect<Member>(question: Question<Member>, [start, end]: Stretch): void {
  const middle = (start + end) >> 1;
  const group = start === end ? undefined : question.tree[middle];
  if (group === undefined || group.latest <= question.key) return;
  collect(question, [start, middle]);
  if (group.range.from > question.key) return;
  if (question.key < group.range.to)
    for (const member of group.members) question.found.push(member);
  collect(question, [middle + 1, end]);
}
