import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { identitySubject, workBits } from "@pyralog/chain/stamps";
import { alice, authority, bob, chainId, denom } from "@pyralog/testnet/kit";
import { registrationMessages } from "../../src/genutil/index.ts";
import { Addresses } from "@pyralog/chain/execution";
import { joinWire, updateParamsWire } from "../../src/membership/wire.ts";
import { operatorOf, StakedChain, unit } from "../a-staked-chain.ts";
import { checkCarriedOver } from "../carried-over.ts";
import { aChainBeforeHardening, proposing, submitAndVote, withMajority } from "../proposals.ts";

const bits = 8;
const demanding = (count) => ({ membership: { params: { identity_work_bits: String(count) } } });

function subjectOf(person, chain = chainId) {
  return identitySubject({ role: "operator", name: operatorOf(person), chainId: chain });
}

/** A nonce that solves this subject, and does not happen to solve bob's on this chain as well. */
function nonceFor(subject) {
  for (let nonce = 1n; ; nonce++) {
    const isLucky = subject !== subjectOf(bob) && workBits(subjectOf(bob), nonce) >= bits;
    if (workBits(subject, nonce) >= bits && !isLucky) return nonce;
  }
}

function joining(workNonce) {
  const value = joinWire.encode({
    ...joinWire.empty(),
    operator: operatorOf(bob),
    name: "b",
    workNonce,
  });
  return { typeUrl: `/${joinWire.name}`, value };
}

function validating() {
  const registration = {
    operator: bob.bytes,
    name: "b",
    website: "",
    details: "",
    stake: { denom, amount: unit },
    consensusKey: new Uint8Array(32).fill(9),
    commission: { rate: "0", maxRate: "0", maxChangeRate: "0" },
    agent: bob.bytes,
    agentKey: new Uint8Array(32),
    agentFunds: 0n,
  };
  return registrationMessages(registration, new Addresses("pyr")).at(-1);
}

function updating(identityWorkBits) {
  const value = updateParamsWire.encode({ authority, params: { admission: 1, identityWorkBits } });
  return { typeUrl: `/${updateParamsWire.name}`, value };
}

function logOf(staked, message) {
  return staked.tries(bob, message).txResults[0].log;
}

describe("identity work", () => {
  it("is demanded once of a new cluster, for this chain and operator", () => {
    const staked = new StakedChain(demanding(bits));
    for (const subject of [subjectOf(alice), subjectOf(bob, "another")]) {
      assert.match(logOf(staked, joining(nonceFor(subject))), /needs 8 bits of identity work/);
    }
    staked.does(bob, joining(nonceFor(subjectOf(bob))));
    staked.does(bob, joining(0n));
    checkCarriedOver(staked);
  });

  it("cannot be avoided by validating without joining", () => {
    const staked = new StakedChain(demanding(bits));
    assert.match(logOf(staked, validating()), /run `pyralog cluster join` first/);
    staked.does(bob, joining(nonceFor(subjectOf(bob))), validating());
  });

  it("is raised by a vote that removes no validator, joined or not", () => {
    const staked = new StakedChain();
    staked.does(bob, validating());
    submitAndVote(withMajority(staked), [updating(30)]);
    const before = [...staked.powers.keys()];
    staked.blocks(8);
    assert.match(logOf(staked, joining(1n)), /needs 30 bits/);
    assert.deepEqual([...staked.powers.keys()], before);
  });

  it("is at most 32 bits", () => {
    assert.throws(() => new StakedChain(demanding(33)), /0 to 32/);
    const [result] = new StakedChain().tries(alice, proposing([updating(33)])).txResults;
    assert.match(result.log, /at most 32/);
  });

  it("is unknown before the upgrade", () => {
    const staked = aChainBeforeHardening();
    assert.notEqual(staked.tries(bob, joining(1n)).txResults[0].code, 0);
    assert.match(logOf(staked, updating(8)), /parse error/);
    staked.does(bob, joining(0n));
  });
});
