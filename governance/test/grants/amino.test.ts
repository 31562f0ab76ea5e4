/** The amino JSON that a hardware wallet signs, written as the SDK's annotations prescribe. */
import { StakeAuthorization } from "cosmjs-types/cosmos/staking/v1beta1/authz";
import { TxRaw } from "cosmjs-types/cosmos/tx/v1beta1/tx";
import { describe, it } from "mocha";
import { bytesFromBase64 } from "@pyralog/chain/base";
import {
  alice,
  aminoSigner,
  bob,
  Chain,
  chainId,
  coins,
  sendMessage,
  type AnyMessage,
} from "@pyralog/testnet/kit";
import { anyOf, operatorOf } from "../a-staked-chain.ts";
import {
  allow,
  disallow,
  exec,
  generic,
  grant,
  only,
  periodic,
  revoke,
  sendLimit,
  sendUrl,
  succeeds,
} from "./granting.ts";

const pair = [alice, bob] as const;
const parties = { granter: alice.address, grantee: bob.address };
const typed = (name: string, value: object): { type: string; value: object } => ({
  type: `cosmos-sdk/${name}`,
  value,
});
const granting = (terms: object): ReturnType<typeof typed> =>
  typed("MsgGrant", { ...parties, grant: terms });
const address = [operatorOf("op0")];

const cases: readonly (readonly [AnyMessage, ReturnType<typeof typed>])[] = [
  [
    grant(pair, { ...generic(sendUrl), until: 86_400n }),
    granting({
      authorization: typed("GenericAuthorization", { msg: sendUrl }),
      expiration: "1970-01-02T00:00:00Z",
    }),
  ],
  [
    grant(pair, sendLimit(5n)),
    granting({ authorization: typed("SendAuthorization", { spend_limit: coins(5n) }) }),
  ],
  [
    grant(pair, anyOf(StakeAuthorization, { authorizationType: 1, allowList: { address } })),
    granting({
      authorization: typed("StakeAuthorization", {
        Validators: typed("StakeAuthorization/AllowList", { allow_list: { address } }),
        authorization_type: 1,
      }),
    }),
  ],
  [revoke(pair, sendUrl), typed("MsgRevoke", { ...parties, msg_type_url: sendUrl })],
  [
    exec(alice, sendMessage(alice, { to: bob })),
    typed("MsgExec", {
      grantee: alice.address,
      msgs: [
        typed("MsgSend", {
          from_address: alice.address,
          to_address: bob.address,
          amount: coins(5n),
        }),
      ],
    }),
  ],
  [
    allow(pair, only([sendUrl], periodic({ each: 1n, seconds: 2n }))),
    typed("MsgGrantAllowance", {
      ...parties,
      allowance: typed("AllowedMsgAllowance", {
        allowed_messages: [sendUrl],
        allowance: typed("PeriodicAllowance", {
          basic: { spend_limit: [] },
          period: "2000000000",
          period_spend_limit: coins(1n),
          period_can_spend: [],
          period_reset: "1970-01-01T00:00:00Z",
        }),
      }),
    }),
  ],
  [disallow(pair), typed("MsgRevokeAllowance", parties)],
];

describe("the messages of authz and feegrant", () => {
  it("can be signed in amino JSON", async () => {
    const chain = new Chain();
    const fee = { amount: coins(10n ** 15n), gas: "1000000" };
    const msgs = cases.map(([, json]) => json);
    const doc = { chain_id: chainId, account_number: "0", sequence: "0", fee, msgs, memo: "" };
    const { signature } = await aminoSigner(alice).signAmino(alice.address, doc);
    const messages = cases.map(([message]) => message);
    const tx = chain.tx({
      messages,
      signers: [alice],
      mode: 127,
      gas: 1_000_000n,
      fee: fee.amount,
    });
    const signatures = [bytesFromBase64(signature.signature)];
    succeeds(chain.block(TxRaw.encode({ ...TxRaw.decode(tx), signatures }).finish())[0]);
  });
});
