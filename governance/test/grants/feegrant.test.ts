import assert from "node:assert/strict";
import { MsgExec } from "cosmjs-types/cosmos/authz/v1beta1/tx";
import { MsgPruneAllowances } from "cosmjs-types/cosmos/feegrant/v1beta1/tx";
import { SimulateRequest, SimulateResponse } from "cosmjs-types/cosmos/tx/v1beta1/service";
import { describe, it } from "mocha";
import { createNetwork } from "@pyralog/node/validator/app";
import {
  alice,
  bob,
  Chain,
  coins,
  funds,
  sendMessage,
  stranger,
  type AnyMessage,
  type TxParts,
} from "@pyralog/testnet/kit";
import { anyOf } from "../a-staked-chain.ts";
import {
  allow,
  basic,
  disallow,
  exec,
  fails,
  generic,
  grant,
  only,
  periodic,
  sendUrl,
  succeeds,
} from "./granting.ts";

const pair = [alice, stranger] as const;
const fee = 10n ** 15n;
/** A message that costs its signer nothing. */
const prune = anyOf(MsgPruneAllowances, { pruner: stranger.address });

function allowed(allowance: AnyMessage): Chain {
  const chain = new Chain();
  succeeds(chain.deliver(alice, allow(pair, allowance)));
  return chain;
}

function sponsored(chain: Chain, parts: Partial<TxParts> = {}): Uint8Array {
  const sequences = [chain.account(stranger).sequence];
  const terms = { granter: alice.address, fee: coins(fee), sequences };
  return chain.tx({ messages: [prune], signers: [stranger], ...terms, ...parts });
}

const use = (chain: Chain, parts?: Partial<TxParts>): ReturnType<Chain["block"]>[0] | undefined =>
  chain.block(sponsored(chain, parts))[0];

describe("a fee allowance", () => {
  it("pays for a grantee who had no account, even if the messages fail, until it is spent", () => {
    const chain = allowed(basic(2n * fee));
    const before = chain.balance(alice);
    fails(use(chain, { fee: coins(2n * fee + 1n) }), /^feegrant\/2 /);
    fails(use(chain, { granter: bob.address }), /^sdk\/38 /);
    succeeds(use(chain));
    fails(use(chain, { messages: [sendMessage(stranger, { to: bob })] }), /^sdk\/5 /);
    fails(use(chain), /^sdk\/38 /);
    assert.deepEqual([chain.balance(alice), chain.balance(stranger)], [before - 2n * fee, 0n]);
  });

  it("is not charged for a transaction with a wrong signature", () => {
    const chain = allowed(basic(fee));
    fails(use(chain, { signChainId: "other" }), /^sdk\/4 /);
    succeeds(use(chain));
  });

  it("counts pending transactions against its limit and the granter's balance", () => {
    for (const [allowance, paid, expected] of [
      [basic(fee + 1n), fee, /^feegrant\/2 /],
      [basic(), funds / 2n, /^sdk\/5 /],
    ] as const) {
      const chain = allowed(allowance);
      const nth = (n: bigint): Uint8Array => sponsored(chain, { fee: coins(paid), sequences: [n] });
      succeeds(chain.check(nth(0n)));
      fails(chain.check(nth(1n)), expected);
      succeeds(chain.deliver(alice, disallow(pair)));
      fails(chain.check(nth(0n), "recheck"), /^sdk\/38 /);
    }
  });

  it("is included in a simulation's gas, with or without a fee", () => {
    const chain = allowed(periodic({ each: fee, seconds: 60n }));
    const simulate = (parts: Partial<TxParts>): ReturnType<Chain["query"]> => {
      const request = SimulateRequest.fromPartial({ txBytes: sponsored(chain, parts) });
      const data = SimulateRequest.encode(request).finish();
      return chain.query("/cosmos.tx.v1beta1.Service/Simulate", { data });
    };
    assert.match(simulate({ fee: [], granter: bob.address }).log, /fee-grant not found/);
    const estimates = [[], coins(fee)].map(
      (paid) => SimulateResponse.decode(simulate({ fee: paid }).value).gasInfo?.gasUsed ?? 0n,
    );
    const gasUsed = use(chain)?.gasUsed ?? 0n;
    for (const estimate of estimates) {
      assert.ok(estimate >= gasUsed - 100n && estimate < gasUsed + 5000n, `${estimate} ${gasUsed}`);
    }
  });

  it("refills each period without saving up, within its total", () => {
    const chain = allowed(periodic({ each: fee, seconds: 100n, total: 2n * fee + 1n }));
    chain.lateSeconds = 200n;
    succeeds(use(chain));
    fails(use(chain), /^feegrant\/2 .*period limit/);
    chain.lateSeconds = 1000n;
    succeeds(use(chain));
    fails(use(chain), /^feegrant\/2 /);
    chain.lateSeconds = 2000n;
    fails(use(chain), /^feegrant\/2 .*1apyr left/);
  });

  it("expires, and is then deleted", () => {
    const chain = allowed(only([prune.typeUrl], basic(undefined, 30n)));
    succeeds(use(chain));
    chain.lateSeconds = 60n;
    fails(use(chain), /^feegrant\/3 /);
    fails(use(chain), /^sdk\/38 /);
  });

  it("applies its list of messages inside MsgExec too, unless it lists MsgExec alone", () => {
    const other = grant([stranger, bob], generic(sendUrl));
    const chain = allowed(only([prune.typeUrl, MsgExec.typeUrl]));
    fails(use(chain, { messages: [prune, other] }), /^feegrant\/7 /);
    fails(use(chain, { messages: [exec(stranger, exec(stranger, other))] }), /^feegrant\/7 /);
    succeeds(use(chain, { messages: [exec(stranger, prune)] }));
    const messages = [exec(stranger, prune)];
    fails(use(allowed(only([prune.typeUrl])), { messages }), /^feegrant\/7 /);
    succeeds(use(allowed(only([MsgExec.typeUrl])), { messages }));
  });

  const refused: readonly (readonly [string, AnyMessage, RegExp])[] = [
    ["twice", allow(pair, basic()), /already exists/],
    ["in the past", allow([alice, bob], basic(1n, 1n)), /before current block time/],
    ["of an unknown kind", allow(pair, generic(sendUrl)), /^feegrant\/5 /],
    ["with a list inside a list", allow(pair, only([sendUrl], only([sendUrl]))), /^feegrant\/5 /],
    ["with an empty list", allow(pair, only([])), /^feegrant\/6 /],
    ["for an unknown message", allow(pair, only(["/no.Msg"])), /^sdk\/6 /],
    ["with a negative period", allow(pair, periodic({ each: 1n, seconds: -1n })), /^feegrant\/4 /],
  ];
  for (const [name, message, expected] of refused) {
    it(`is refused ${name}`, () => fails(allowed(basic()).deliver(alice, message), expected));
  }
});

describe("a chain from before the upgrade recovery", () => {
  it("refuses grants and fee granters until the upgrade", () => {
    const versions = [...createNetwork().versionsNewest];
    const older = versions.filter(([name]) => name !== "authz" && name !== "feegrant");
    const chain = new Chain({
      sections: { upgrade: { modules: Object.fromEntries(older) } },
      node: { upgrades: [{ name: "recovery", height: 3n }] },
    });
    fails(chain.block(chain.send({ granter: bob.address }))[0], /fee grants are not enabled/);
    fails(chain.deliver(alice, allow(pair, basic())), /unable to resolve type URL/);
    succeeds(chain.deliver(alice, allow(pair, basic())));
    succeeds(use(chain));
  });
});
