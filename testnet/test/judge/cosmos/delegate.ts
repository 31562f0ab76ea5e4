/** What unmodified CosmJS and grpcurl do with a node's grants and reflection. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { DirectSecp256k1Wallet } from "@cosmjs/proto-signing";
import {
  assertIsDeliverTxSuccess,
  coins,
  QueryClient,
  setupAuthzExtension,
  setupFeegrantExtension,
  SigningStargateClient,
} from "@cosmjs/stargate";
import { connectComet } from "@cosmjs/tendermint-rpc";
import { SendAuthorization } from "cosmjs-types/cosmos/bank/v1beta1/authz";
import { BasicAllowance } from "cosmjs-types/cosmos/feegrant/v1beta1/feegrant";
import { alice, bob, carol, sendMessage } from "@pyralog/testnet/kit";
import { basic, sendLimit, sendUrl } from "../../../../governance/test/grants/granting.ts";

export const grpcurl = join(import.meta.dirname, "../../../tools/.bin/grpcurl");

const fee = { amount: coins("1000000000000000", "apyr"), gas: "400000" };
export const parties = { granter: alice.address, grantee: bob.address };

/** The granter must hold coins; the grantee has no account. `meanwhile` sees both grants. */
export async function delegateWithCosmjs(
  rpc: string,
  meanwhile: () => Promise<void>,
): Promise<void> {
  const comet = await connectComet(rpc);
  const query = QueryClient.withExtensions(comet, setupAuthzExtension, setupFeegrantExtension);
  const connect = async (key: Uint8Array): Promise<SigningStargateClient> =>
    SigningStargateClient.createWithSigner(comet, await DirectSecp256k1Wallet.fromKey(key, "pyr"), {
      broadcastPollIntervalMs: 200,
    });
  const [owner, hot] = [await connect(alice.secretKey), await connect(bob.secretKey)];
  const { granter, grantee } = parties;
  const grant = { authorization: sendLimit(10n), expiration: { seconds: 2_100_000_000n } };
  const granting = [
    { typeUrl: "/cosmos.authz.v1beta1.MsgGrant", value: { ...parties, grant } },
    {
      typeUrl: "/cosmos.feegrant.v1beta1.MsgGrantAllowance",
      value: { ...parties, allowance: basic(10n ** 16n) },
    },
  ];
  assertIsDeliverTxSuccess(await owner.signAndBroadcast(granter, granting, fee));
  const msgs = [sendMessage(alice, { to: carol, amount: coins(4, "apyr") })];
  const exec = [{ typeUrl: "/cosmos.authz.v1beta1.MsgExec", value: { grantee, msgs } }];
  assertIsDeliverTxSuccess(await hot.signAndBroadcast(grantee, exec, { ...fee, granter }));
  assert.equal((await hot.getBalance(carol.address, "apyr")).amount, "4");
  assert.deepEqual(await hot.getAllBalances(grantee), []);
  const [left] = (await query.authz.granteeGrants(grantee)).grants;
  const { spendLimit } = SendAuthorization.decode(left?.authorization?.value ?? Uint8Array.of());
  assert.deepEqual(spendLimit, coins(6, "apyr"));
  const { allowance } = await query.feegrant.allowance(granter, grantee);
  const fees = BasicAllowance.decode(allowance?.allowance?.value ?? Uint8Array.of());
  assert.deepEqual(fees.spendLimit, coins("9000000000000000", "apyr"));
  await meanwhile();
  const revoke = { ...parties, msgTypeUrl: sendUrl };
  const revoking = [{ typeUrl: "/cosmos.authz.v1beta1.MsgRevoke", value: revoke }];
  assertIsDeliverTxSuccess(await owner.signAndBroadcast(granter, revoking, fee));
  const refused = await hot.signAndBroadcast(grantee, exec, { ...fee, granter });
  assert.match(refused.rawLog ?? "", /authorization not found/);
  assert.deepEqual((await query.authz.grants(granter, grantee, "")).grants, []);
  comet.disconnect();
}

export function askGrpcurl(address: string, call: { asked: string; request?: object }): string {
  const { asked, request } = call;
  const data = request === undefined ? [] : ["-d", JSON.stringify(request)];
  const target = address.replace("http://", "");
  return execFileSync(grpcurl, ["-plaintext", ...data, target, asked], { encoding: "utf8" });
}
