import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { defined } from "@pyralog/chain/base";
import {
  AccountTree,
  accountsMax,
  applyRequest,
  emptyRoot,
  encodeBatch,
  isAccountInTree,
  queueRoom,
  replayBatch,
  type AccountProof,
  type Operation,
  type Request,
} from "@pyralog/circuits/accounts";
import { fieldOrder } from "@pyralog/circuits/notes";
import {
  aDeposit,
  alice,
  anIntent,
  aTree,
  bob,
  carol,
  codeOf,
  requestOf,
  valueOf,
  wishes,
} from "./a-rollup.ts";

const toBob = { kind: "transfer", recipient: bob.owner, amount: 30n, fee: 1n } as const;
const funded = aTree([aDeposit(alice, 100n)]);

describe("the rollup's accounts", () => {
  it("start from the published empty root", () => {
    assert.equal(AccountTree.empty().root, emptyRoot);
  });

  it("pay an address without an account, and leave the earlier tree as it was", () => {
    const { tree } = valueOf(applyRequest(funded, anIntent(alice, toBob)));
    const opened = { owner: bob.owner, keyHash: 0n, balance: 30n, nonce: 0n, dataRoot: 0n };
    assert.deepEqual(tree.find(bob.owner), opened);
    assert.deepEqual([tree.at(0)?.balance, tree.at(0)?.nonce], [69n, 1n]);
    assert.deepEqual([funded.at(0)?.balance, funded.find(bob.owner)], [100n, undefined]);
  });

  it("refuse a replay, an overdraft, another's key, a missing key and an unknown sender", () => {
    const payment = anIntent(alice, toBob);
    const { tree } = valueOf(applyRequest(funded, payment));
    const withdrawal = { kind: "withdrawal", amount: 69n, nonce: 1n } as const;
    const cases: readonly (readonly [Request, string])[] = [
      [payment, "NONCE_MISMATCH"],
      [anIntent(alice, { ...withdrawal, fee: 1n }), "BALANCE_TOO_LOW"],
      [anIntent({ ...alice, keys: bob.keys }, withdrawal), "KEY_MISMATCH"],
      [anIntent(bob, { kind: "withdrawal", amount: 1n }), "KEY_MISMATCH"],
      [anIntent(carol, withdrawal), "ACCOUNT_UNKNOWN"],
      [aDeposit(alice, 2n ** 128n - 69n), "OPERATION_INVALID"],
    ];
    for (const [request, code] of cases) assert.equal(codeOf(applyRequest(tree, request)), code);
    assert.equal(valueOf(applyRequest(tree, anIntent(alice, withdrawal))).tree.at(0)?.balance, 0n);
  });

  it("keep the last leaves for deposits that are already queued", () => {
    const payment = anIntent(alice, toBob);
    assert.equal(codeOf(applyRequest(nearlyFull(accountsMax), payment)), "TREE_FULL");
    const full = nearlyFull(accountsMax + queueRoom);
    assert.equal(codeOf(applyRequest(full, aDeposit(bob, 1n))), "TREE_FULL");
    assert.equal(applyRequest(full, aDeposit(alice, 1n)).kind, "ok");
  });

  it("conserve money, and are rebuilt from batch data alone", () => {
    fc.assert(
      fc.property(fc.array(wishes, { minLength: 1, maxLength: 12 }), (all) => {
        let [tree, rebuilt, escrow] = [AccountTree.empty(), AccountTree.empty(), 0n];
        for (const wish of all) {
          const applied = valueOf(applyRequest(tree, requestOf(tree, wish)));
          tree = applied.tree;
          rebuilt = valueOf(replayBatch(rebuilt, encodeBatch([applied.operation])));
          escrow += inflowOf(applied.operation);
        }
        const balances = [alice, bob, carol].map(({ owner }) => rebuilt.find(owner)?.balance ?? 0n);
        assert.equal(
          balances.reduce((sum, balance) => sum + balance),
          escrow,
        );
        assert.equal(rebuilt.root, tree.root);
      }),
      { numRuns: 12 },
    );
  });

  it("are not rebuilt from data that does not follow from earlier batches", () => {
    const credit = { kind: "deposit", amount: 1n, keyHash: 1n } as const;
    const operations: readonly Operation[] = [
      { kind: "withdrawal", from: 1, amount: 0n, fee: 0n },
      { kind: "withdrawal", from: 0, amount: 100n, fee: 1n },
      { kind: "forcedExit", from: 0, amount: 99n },
      { ...credit, to: 1, opens: undefined },
      { ...credit, to: 2, opens: bob.owner },
      { ...credit, to: 1, opens: alice.owner },
    ];
    for (const operation of operations) {
      assert.equal(codeOf(replayBatch(funded, encodeBatch([operation]))), "BATCH_DATA_INVALID");
    }
  });

  it("have Merkle paths that prove one account and nothing else", () => {
    // Addresses that differ in their last byte alone, in more than one subtree.
    const owners = Array.from({ length: 70 }, (_, at) => new Uint8Array(20).with(19, at));
    const tree = aTree(owners.map((owner, at) => aDeposit({ ...alice, owner }, BigInt(at))));
    assert.deepEqual(
      owners.map((owner) => tree.indexOf(owner)),
      [...owners.keys()],
    );
    const account = defined(tree.at(66), "the account exists");
    const proof = { root: tree.root, index: 66, account, path: tree.pathOf(66) };
    assert.ok(isAccountInTree(proof));
    const changes: readonly Partial<AccountProof>[] = [
      { index: 67 },
      { index: 66 + 8 ** 7 },
      { account: { ...account, balance: 67n } },
      { account: { ...account, balance: 66n + fieldOrder } },
      { account: { ...account, owner: bob.owner } },
      { account: { ...account, owner: account.owner.subarray(1) } },
      { path: proof.path.with(48, 1n) },
      { path: proof.path.slice(7) },
    ];
    for (const change of changes) assert.ok(!isAccountInTree({ ...proof, ...change }));
  });
});

/** Claims to hold `count` accounts: two million real ones would take too long. */
function nearlyFull(count: number): AccountTree {
  return Object.defineProperty(aTree([aDeposit(alice, 100n)]), "count", { value: count });
}

function inflowOf(operation: Operation): bigint {
  if (operation.kind === "deposit") return operation.amount;
  if (operation.kind === "forcedExit") return -operation.amount;
  return -operation.fee - (operation.kind === "withdrawal" ? operation.amount : 0n);
}
