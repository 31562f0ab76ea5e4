import assert from "node:assert/strict";
import { MsgExec, MsgGrant } from "cosmjs-types/cosmos/authz/v1beta1/tx";
import { MsgSubmitProposal } from "cosmjs-types/cosmos/gov/v1/tx";
import { StakeAuthorization } from "cosmjs-types/cosmos/staking/v1beta1/authz";
import { MsgBeginRedelegate, MsgDelegate } from "cosmjs-types/cosmos/staking/v1beta1/tx";
import { describe, it } from "mocha";
import { authz, msgBurnWire } from "@pyralog/chain/codec";
import { bech32FromBytes, sha256 } from "@pyralog/chain/crypto";
import { createNetwork } from "@pyralog/node/validator/app";
import {
  alice,
  authority,
  bob,
  carol,
  Chain,
  coins,
  denom,
  funds,
  sendMessage,
  stranger,
  type AnyMessage,
} from "@pyralog/testnet/kit";
import { grantLimits } from "../../src/grants/index.ts";
import { anyOf, operatorOf } from "../a-staked-chain.ts";
import {
  allow,
  basic,
  exec,
  fails,
  generic,
  grant,
  revoke,
  sendLimit,
  sendUrl,
  succeeds,
} from "./granting.ts";

const pair = [alice, bob] as const;
const gov = { ...alice, address: authority };
const pay = (amount: bigint, to = carol.address): AnyMessage =>
  sendMessage(alice, { to, amount: coins(amount) });

function granted(terms: Parameters<typeof grant>[1]): Chain {
  const chain = new Chain();
  succeeds(chain.deliver(alice, grant(pair, terms)));
  return chain;
}

function grantsOf(chain: Chain): number {
  const { request, response } = authz.queryWires.GranterGrants;
  const pagination = {
    key: new Uint8Array(0),
    offset: 0n,
    limit: 1000n,
    countTotal: false,
    reverse: false,
  };
  const data = request.encode({ granter: alice.address, pagination });
  return response.decode(chain.value("/cosmos.authz.v1beta1.Query/GranterGrants", data)).grants
    .length;
}

describe("an authorization", () => {
  it("covers its message type, granter and grantee only, until it is revoked", () => {
    const chain = granted(generic(sendUrl));
    const { events } = chain.deliver(bob, exec(bob, pay(7n)));
    assert.equal(chain.balance(carol), funds + 7n);
    const transfer = events.findLast(({ type }) => type === "transfer");
    assert.equal(
      transfer?.attributes.some(({ key }) => key === "authz_msg_index"),
      true,
    );
    const value = msgBurnWire.encode({ fromAddress: alice.address, amount: coins(1n) });
    const burn = { typeUrl: `/${msgBurnWire.name}`, value };
    fails(chain.deliver(bob, exec(bob, pay(1n), burn)), /^authz\/2 /);
    fails(chain.deliver(bob, exec(bob, sendMessage(carol, { to: bob }))), /^authz\/2 /);
    fails(chain.deliver(carol, exec(carol, pay(1n))), /^authz\/2 /);
    fails(chain.deliver(carol, exec(carol, exec(bob, pay(1n)))), /^authz\/2 /);
    fails(chain.deliver(bob, exec(bob, exec(alice, burn))), /^authz\/2 /);
    succeeds(chain.deliver(alice, revoke(pair, sendUrl)));
    fails(chain.deliver(bob, exec(bob, pay(1n))), /^authz\/2 /);
    fails(chain.deliver(alice, revoke(pair, sendUrl)), /^authz\/2 /);
  });

  it("to send counts down, keeps to its recipients, and is deleted when spent", () => {
    const chain = granted(sendLimit(10n, [carol.address]));
    fails(chain.deliver(bob, exec(bob, pay(6n), pay(5n))), /^sdk\/5 .*\(4apyr left\)/);
    fails(chain.deliver(bob, exec(bob, pay(1n, bob.address))), /^sdk\/4 .*cannot send to/);
    succeeds(chain.deliver(bob, exec(bob, pay(6n), pay(4n, carol.address.toUpperCase()))));
    assert.equal(grantsOf(chain), 0);
  });

  const [op0, op1] = [operatorOf("op0"), operatorOf("op1")];
  const delegatorAddress = alice.address;
  const amount = { denom, amount: "6" };
  const delegate = (validatorAddress: string): AnyMessage =>
    anyOf(MsgDelegate, { delegatorAddress, validatorAddress, amount });

  it("to stake keeps to its amount and validators, however they are spelled", () => {
    const terms = { authorizationType: 1, maxTokens: { denom, amount: "10" } };
    const chain = granted(anyOf(StakeAuthorization, { ...terms, denyList: { address: [op1] } }));
    fails(chain.deliver(bob, exec(bob, delegate(op1.toUpperCase()))), /^sdk\/4 /);
    succeeds(chain.deliver(bob, exec(bob, delegate(op0))));
    fails(chain.deliver(bob, exec(bob, delegate(op0))), /^sdk\/5 /);
    const moving = { authorizationType: 3, allowList: { address: [op1] } };
    succeeds(chain.deliver(alice, grant(pair, anyOf(StakeAuthorization, moving))));
    const move = (validatorSrcAddress: string, validatorDstAddress: string): Uint8Array => {
      const fields = { delegatorAddress, validatorSrcAddress, validatorDstAddress, amount };
      const messages = [exec(bob, anyOf(MsgBeginRedelegate, fields))];
      const sequences = [chain.account(bob).sequence];
      return chain.tx({ messages, signers: [bob], sequences, gas: 900_000n });
    };
    fails(chain.block(move(op1, op0))[0], /^sdk\/4 /);
    succeeds(chain.block(move(op0, op1))[0]);
  });

  it("is unusable once expired, even before its turn to be deleted", () => {
    const chain = new Chain();
    const count = grantLimits.prunedPerBlock;
    const earlier = Array.from({ length: count }, (_, index) => {
      const address = addressOf(index);
      return grant([alice, { address }], { ...generic(sendUrl), until: 9n });
    });
    const messages = [...earlier, grant(pair, { ...generic(sendUrl), until: 10n })];
    succeeds(chain.block(chain.tx({ messages, signers: [alice], gas: 40_000_000n }))[0]);
    assert.equal(grantsOf(chain), count + 1);
    chain.lateSeconds = 60n;
    fails(chain.deliver(bob, exec(bob, pay(1n))), /^authz\/6 /);
    assert.equal(grantsOf(chain), 1);
    chain.block();
    assert.equal(grantsOf(chain), 0);
  });

  it("that is granted again loses its old expiration", () => {
    const chain = granted({ ...generic(sendUrl), until: 10n });
    succeeds(chain.deliver(alice, grant(pair, generic(sendUrl))));
    chain.lateSeconds = 60n;
    succeeds(chain.deliver(bob, exec(bob, pay(1n))));
  });

  const both = {
    authorizationType: 1,
    allowList: { address: [op0] },
    denyList: { address: [op1] },
  };
  const refused: readonly (readonly [string, AnyMessage, RegExp])[] = [
    ["to oneself", grant([alice, alice], generic(sendUrl)), /^authz\/7 /],
    ["to a module", grant([alice, gov], generic(sendUrl)), /^sdk\/4 .*module account/],
    ["of an unknown message", grant(pair, generic("/no.Msg")), /^sdk\/6 /],
    ["of an unknown kind", grant(pair, basic()), /^authz\/4 /],
    ["of MsgGrant", grant(pair, generic(MsgGrant.typeUrl)), /every message type/],
    ["of MsgExec", grant(pair, generic(MsgExec.typeUrl)), /every message type/],
    ["in the past", grant(pair, { ...generic(sendUrl), until: 1n }), /^authz\/3 /],
    ["beyond the calendar", grant(pair, { ...generic(sendUrl), until: 2n ** 60n }), /^authz\/3 /],
    ["to send nothing", grant(pair, sendLimit(0n)), /^sdk\/10 /],
    ["with two lists", grant(pair, anyOf(StakeAuthorization, both)), /both allowed & deny/],
    ["with damaged terms", grant(pair, { ...sendLimit(1n), value: Uint8Array.of(9) }), /^sdk\/2 /],
  ];
  for (const [name, message, expected] of refused) {
    it(`is refused ${name}`, () => fails(new Chain().deliver(alice, message), expected));
  }
});

describe("MsgExec", () => {
  it("bounds depth, and counts nested messages towards the transaction's limit", () => {
    const chain = new Chain();
    const check = (...messages: AnyMessage[]): ReturnType<Chain["check"]> =>
      chain.check(chain.tx({ messages, signers: [alice], gas: 5_000_000n }), "trial");
    const deep = exec(alice, exec(alice, exec(alice, pay(1n))));
    succeeds(check(deep));
    fails(check(exec(alice, deep)), /nested more than 3 deep/);
    const half = exec(alice, ...Array.from({ length: 499 }, () => pay(1n)));
    succeeds(check(half, half));
    fails(check(half, half, pay(1n)), /more than 1000 messages/);
    fails(check(exec(alice)), /messages cannot be empty/);
    fails(check(exec(alice, pay(0n))), /^sdk\/10 /);
  });

  it("gets no grant for a message whose proof or admission is checked ahead of execution", () => {
    const network = createNetwork();
    const types = network.compose(network.versionsNewest).modules.flatMap((one) => one.messages);
    const urls = types.filter(({ isNestable }) => !isNestable).map(({ typeUrl }) => typeUrl);
    assert.ok(urls.includes("/pyralog.shielded.v1.MsgTransfer"), urls.join());
    const chain = new Chain();
    for (const url of urls) {
      fails(chain.deliver(alice, grant(pair, generic(url))), /in a transaction only/);
    }
  });

  it("and grants cannot be proposed for the governance account", () => {
    const chain = new Chain();
    const proposed = [
      grant([gov, stranger], generic(sendUrl)),
      allow([gov, stranger], basic()),
      exec(gov, sendMessage(gov, { to: stranger })),
    ];
    for (const message of proposed) {
      const fields = { proposer: alice.address, title: "Delegate", summary: "Delegate" };
      const initialDeposit = coins(funds / 10n);
      const proposal = anyOf(MsgSubmitProposal, { ...fields, initialDeposit, messages: [message] });
      fails(chain.deliver(alice, proposal), /the module account .* cannot be/);
    }
  });
});

function addressOf(index: number): string {
  const bytes = sha256(Uint8Array.of(index)).slice(0, 20);
  return bech32FromBytes({ prefix: "pyr", bytes });
}
