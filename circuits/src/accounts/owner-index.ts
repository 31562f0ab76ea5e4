/** An immutable map from owner address to account index: a trie over the address's hex digits. */

export type OwnerIndex =
  | { readonly kind: "entry"; readonly owner: string; readonly index: number }
  | { readonly kind: "branch"; readonly children: readonly OwnerIndex[] }
  | undefined;

type Entry = Extract<OwnerIndex, { kind: "entry" }>;

export function lookUp(trie: OwnerIndex, owner: string): number | undefined {
  let node = trie;
  for (let depth = 0; node?.kind === "branch"; depth++) node = node.children[digitOf(owner, depth)];
  return node?.owner === owner ? node.index : undefined;
}

/** The owner must not be in the trie yet. */
export function inserted(trie: OwnerIndex, entry: Entry): OwnerIndex {
  const below = (node: OwnerIndex, depth: number): OwnerIndex => {
    if (node === undefined) return entry;
    const children = node.kind === "branch" ? [...node.children] : [];
    if (node.kind === "entry") children[digitOf(node.owner, depth)] = node;
    const digit = digitOf(entry.owner, depth);
    children[digit] = below(children[digit], depth + 1);
    return { kind: "branch", children };
  };
  return below(trie, 0);
}

function digitOf(owner: string, depth: number): number {
  return Number.parseInt(owner.charAt(depth), 16);
}
