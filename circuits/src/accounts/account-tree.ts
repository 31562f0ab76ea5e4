/**
 * The rollup's state: a Poseidon tree of arity 8, filled from the left. It is immutable, and
 * versions share their unchanged nodes, so a sequencer can keep the final and the pending state
 * side by side. A node is hashed when first needed, so a rebuild hashes each node once.
 */
import { poseidon8 } from "poseidon-lite/poseidon8";
import { assert, hexFromBytes } from "@pyralog/chain/base";
import { leafOf, type Account } from "./account.ts";
import { leavesMax, treeArity, treeDepth } from "./limits.ts";
import { inserted, lookUp, type OwnerIndex } from "./owner-index.ts";

export const emptyRoot =
  7765604009382991401014745178561970918232566795586538374501401312910891677055n;

/** A leaf has an account, any other node children. An empty subtree is `undefined`. */
interface TreeNode {
  readonly account?: Account;
  readonly children?: readonly (TreeNode | undefined)[];
  hash?: bigint;
}

interface Contents {
  readonly top: TreeNode | undefined;
  readonly owners: OwnerIndex;
  readonly count: number;
}

export class AccountTree {
  readonly #contents: Contents;

  private constructor(contents: Contents) {
    this.#contents = contents;
  }

  static empty(): AccountTree {
    return new AccountTree({ top: undefined, owners: undefined, count: 0 });
  }

  get root(): bigint {
    return hashOf(this.#contents.top, treeDepth);
  }

  /** The number of accounts, which is also the index of the next one. */
  get count(): number {
    return this.#contents.count;
  }

  indexOf(owner: Uint8Array): number | undefined {
    return lookUp(this.#contents.owners, hexFromBytes(owner));
  }

  find(owner: Uint8Array): Account | undefined {
    const index = this.indexOf(owner);
    return index === undefined ? undefined : this.at(index);
  }

  at(index: number): Account | undefined {
    return index < this.count ? this.#nodesAbove(index)[0]?.account : undefined;
  }

  /** What `isAccountInTree` takes. */
  pathOf(index: number): readonly bigint[] {
    return this.groupsOf(index).flatMap((group, height) =>
      group.toSpliced(digitOf(index, height), 1),
    );
  }

  /** For each level from the leaf upwards, the hashes of the path's node and of its siblings. */
  groupsOf(index: number): readonly (readonly bigint[])[] {
    const [, ...parents] = this.#nodesAbove(index);
    return parents.map((parent, height) => childHashesOf(parent, height));
  }

  /** Replaces an account, whose owner must stay, or appends one of a new owner at `count`. */
  with(index: number, account: Account): AccountTree {
    const { owners, count } = this.#contents;
    const owner = hexFromBytes(account.owner);
    assert(index === (lookUp(owners, owner) ?? count), "an owner has one index");
    assert(index < leavesMax, "the tree has room for the account");
    const [, ...parents] = this.#nodesAbove(index);
    let top: TreeNode = { account };
    for (const [height, parent] of parents.entries()) {
      const children = [...(parent?.children ?? [])];
      children[digitOf(index, height)] = top;
      top = { children };
    }
    if (index < count) return new AccountTree({ top, owners, count });
    const grown = inserted(owners, { kind: "entry", owner, index });
    return new AccountTree({ top, owners: grown, count: count + 1 });
  }

  /** By height: the leaf first, the root last. */
  #nodesAbove(index: number): readonly (TreeNode | undefined)[] {
    const nodes = [this.#contents.top];
    for (let height = treeDepth - 1; height >= 0; height--) {
      nodes.unshift(nodes[0]?.children?.[digitOf(index, height)]);
    }
    return nodes;
  }
}

const emptyHashes: bigint[] = [];

function hashOf(node: TreeNode | undefined, height: number): bigint {
  const compute = (): bigint =>
    height === 0 ? leafOf(node?.account) : poseidon8(childHashesOf(node, height - 1));
  return node === undefined ? (emptyHashes[height] ??= compute()) : (node.hash ??= compute());
}

function childHashesOf(parent: TreeNode | undefined, childHeight: number): bigint[] {
  return Array.from({ length: treeArity }, (_, at) => hashOf(parent?.children?.[at], childHeight));
}

function digitOf(index: number, height: number): number {
  return (index >> (3 * height)) % treeArity;
}
