import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { textFromBytes } from "@pyralog/chain/base";
import {
  openPart,
  openReads,
  readHeightEvents,
  sealReads,
  type HeightEvents,
} from "@pyralog/chain/modules";
import { etcd } from "@pyralog/chain/codec";
import { decodeTxResult, encodeTxResult } from "@pyralog/chain/types";
import { alice, aPerson, bob, chainId, coins, crypto, sendMessage } from "@pyralog/testnet/kit";
import { exec, generic, grant, sendUrl } from "../../../../governance/test/grants/granting.ts";
import { agentOf, AcrossChain, clusters, secretOf } from "./an-across-chain.ts";

/** A block of these transactions, and what is read of it once its results were stored. */
function eventsOf(across: AcrossChain, txs: readonly Uint8Array[]): HeightEvents {
  const { txResults, events } = across.staked.block({ txs });
  const results = txResults.map((result) => decodeTxResult(encodeTxResult(result)));
  return readHeightEvents({ height: across.height, txs, results, events });
}

function signed(
  across: AcrossChain,
  ...[from, ...messages]: readonly [typeof alice, ...ReturnType<AcrossChain["submission"]>[]]
): Uint8Array {
  const { chain } = across.staked;
  const sequences = [chain.account(from).sequence];
  return chain.tx({ messages, signers: [from], sequences, gas: 2_000_000n });
}

describe("the cross-cluster events of a height", () => {
  it("hold each part, and what a cluster can open", () => {
    const across = new AcrossChain();
    const payment = sendMessage(alice, { to: bob, amount: coins(1n) });
    const txs = [
      signed(across, bob, sendMessage(bob, { to: alice })),
      signed(across, alice, payment, across.submission(), across.submission()),
    ];
    const { submitted, ...rest } = eventsOf(across, txs);
    assert.deepEqual(rest, { height: across.height, answered: [], decided: [] });
    assert.deepEqual(
      submitted.map(({ id, cluster }) => [id, cluster]),
      [1n, 2n].flatMap((id) => clusters.map((name) => [id, aPerson(name).bytes])),
    );
    const [first, second] = submitted;
    assert.ok(first !== undefined && second !== undefined);
    assert.equal(first.deadline, across.height + 9n);
    const place = { crypto, chainId, sender: first.sender };
    const opened = openPart({ ...place, ...first, secretKey: secretOf("op0") });
    const value = opened?.txn.success[0]?.requestPut?.value;
    assert.equal(textFromBytes(value ?? new Uint8Array(0)), "op0");
    // A part replayed by another sender, or to another cluster or chain, does not decrypt.
    const wrong = [
      { secretKey: secretOf("op1") },
      { sender: bob.bytes },
      { cluster: second.cluster },
      { chainId: "other" },
      { sealed: second.sealed },
      { sealed: first.sealed.subarray(1) },
      { sealed: new Uint8Array(0) },
    ];
    for (const change of wrong) {
      assert.equal(
        openPart({ ...place, ...first, secretKey: secretOf("op0"), ...change }),
        undefined,
      );
    }
  });

  it("hold a submission inside MsgExec as its granter's, under a grant of that type only", () => {
    const across = new AcrossChain();
    const delegated = (typeUrl: string): HeightEvents["submitted"] => {
      eventsOf(across, [signed(across, alice, grant([alice, bob], generic(typeUrl)))]);
      const message = exec(bob, sendMessage(bob, { to: alice }), exec(bob, across.submission()));
      return eventsOf(across, [signed(across, bob, message)]).submitted;
    };
    assert.deepEqual(delegated(sendUrl), []);
    assert.deepEqual(
      delegated(across.submission().typeUrl).map(({ sender }) => sender),
      clusters.map(() => alice.bytes),
    );
  });

  it("hold answers and outcomes, also where the deadline decided", () => {
    const across = new AcrossChain();
    const deadline = across.height + 4n;
    across.submit({ deadline });
    across.submit({ deadline });
    const yes = across.answer("op0", { id: 1n }, { id: 2n });
    const first = eventsOf(across, [signed(across, agentOf("op0"), yes)]);
    const cluster = aPerson("op0").bytes;
    const answers = [1n, 2n].map((id) => ({ id, cluster, isYes: true }));
    assert.deepEqual(first, {
      height: deadline - 1n,
      submitted: [],
      answered: answers,
      decided: [],
    });
    const last = eventsOf(across, [
      signed(across, agentOf("op1"), across.answer("op1", { id: 1n })),
    ]);
    assert.deepEqual(last.decided, [
      { id: 1n, isCommitted: true },
      { id: 2n, isCommitted: false },
    ]);
  });

  it("omit failed transactions", () => {
    const across = new AcrossChain();
    const nothing = { submitted: [], answered: [], decided: [] };
    const late = signed(across, alice, across.submission({ deadline: 1n }));
    assert.deepEqual(eventsOf(across, [late]), { height: across.height, ...nothing });
  });
});

describe("values that were read", () => {
  it("can be decrypted only by the requester, and only for that transaction", () => {
    const secretKey = secretOf("alice");
    const place = { crypto, chainId, id: 3n, cluster: aPerson("op0").bytes };
    const reads = { ...etcd.txnResponseWire.empty(), succeeded: true };
    const publicKey = crypto.x25519PublicKey(secretKey);
    const sealed = sealReads(reads, { ...place, publicKey, entropy: secretOf("once") });
    assert.deepEqual(openReads({ ...place, sealed, secretKey }), reads);
    assert.equal(openReads({ ...place, sealed, secretKey, id: 4n }), undefined);
  });
});
