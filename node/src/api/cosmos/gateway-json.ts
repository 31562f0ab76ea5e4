/** The Cosmos SDK's REST JSON: all fields by protobuf name, enums by name, 18-place decimals. */
import {
  authz,
  baseAccountWire,
  feegrant,
  keyWire,
  legacyAminoPubKeyWire,
  moduleAccountWire,
  txWire,
  type Message,
} from "@pyralog/chain/codec";
import { decimalToText, executionLimits, type Module } from "@pyralog/chain/execution";
import type { Json, JsonObject } from "@pyralog/chain/types";
import { equivocationWire } from "@pyralog/governance/evidence";
import { govWires } from "@pyralog/governance/gov";
import {
  createJsonFields,
  enumNames,
  isMessage,
  isObject,
  type Dialect,
} from "@pyralog/chain/proto-json";

export const decodeRules = { depthMax: executionLimits.signersDepthMax + 4 };

/** Fields whose names in our tables differ from those in the `.proto` files. */
const renamed: ReadonlyMap<string, string> = new Map([
  ["tendermint.types.BlockID.parts", "part_set_header"],
  ["tendermint.types.Validator.public_key", "pub_key"],
  ["tendermint.types.Evidence.duplicate_vote", "duplicate_vote_evidence"],
  ["tendermint.types.Evidence.light_client_attack", "light_client_attack_evidence"],
  ["cosmos.auth.v1beta1.BaseAccount.public_key", "pub_key"],
]);

/** Of a oneof, only the field that is set is written. */
const oneofs =
  /^(?:cosmos\.tx\.v1beta1\.ModeInfo|tendermint\.(?:types\.Evidence|crypto\.PublicKey))$/;

/** Decimals that the tables do not mark as such. */
const decimals = new RegExp(
  `^cosmos\\.(?:${[
    String.raw`base\.v1beta1\.DecCoin\.amount`,
    String.raw`staking\.v1beta1\.CommissionRates\.\w+`,
    String.raw`staking\.v1beta1\.\w+\.(?:delegator_shares|shares|shares_dst)`,
    String.raw`mint\.v1beta1\.\w+\.(?:inflation|annual_provisions)`,
    String.raw`slashing\.v1beta1\.Params\.(?:min_signed_per_window|slash_fraction_\w+)`,
    String.raw`distribution\.v1beta1\.ValidatorSlashEvent\.fraction`,
    String.raw`gov\.v1beta1\.(?:TallyParams\.\w+|WeightedVoteOption\.weight)`,
  ].join("|")})$`,
);

/** Deprecated fields that explorers still read. */
const additions: ReadonlyMap<string, (json: JsonObject) => JsonObject> = new Map([
  ["cosmos.base.abci.v1beta1.TxResponse", (): JsonObject => ({ logs: [] })],
  ["cosmos.gov.v1.QueryParamsResponse", deprecatedGovParams],
]);

/** The types that may appear inside `Any`, by type URL. */
export function packedTypes(modules: readonly Module[]): ReadonlyMap<string, Message<object>> {
  const messages = modules.flatMap((module) => module.messages);
  const types = [
    ...messages
      .flatMap(({ wires }) => [wires.request, wires.response])
      .filter((one) => isMessage(one)),
    txWire,
    baseAccountWire,
    moduleAccountWire,
    keyWire,
    legacyAminoPubKeyWire,
    equivocationWire,
    govWires.textProposalWire,
    ...authz.authorizationWires,
    ...feegrant.allowanceWires,
  ];
  const byUrl = new Map<string, Message<object>>(types.map((type) => [`/${type.name}`, type]));
  byUrl.set("/cosmos.crypto.ed25519.PubKey", keyWire);
  byUrl.set("/cosmos.evm.crypto.v1.ethsecp256k1.PubKey", keyWire);
  return byUrl;
}

export const dialect: Dialect = {
  fields: createJsonFields((typeName, field) => {
    const full = `${typeName}.${field.name}`;
    return {
      name: renamed.get(full) ?? field.name,
      isDecimal: field.isDecimal || decimals.test(full),
      isOneof: oneofs.test(typeName) || /\.StakeAuthorization\.\w+_list$/.test(full),
      enumNames: enumNames(field, full),
    };
  }),
  decimal: (atomics) => (/^\d{1,100}$/.test(atomics) ? decimalToText(atomics) : atomics),
  emptyBytes: null,
  // A block may contain arbitrary bytes, so bound the decoding of `Any`.
  anyBounds: { depthMax: 8, rules: decodeRules },
  additions,
};

function deprecatedGovParams({ params }: JsonObject): JsonObject {
  const all = Object.entries<Json>(isObject(params) ? params : {});
  const pick = (...names: string[]): Json =>
    Object.fromEntries(all.filter(([name]) => names.includes(name)));
  return {
    voting_params: pick("voting_period"),
    deposit_params: pick("min_deposit", "max_deposit_period"),
    tally_params: pick("quorum", "threshold", "veto_threshold"),
  };
}
