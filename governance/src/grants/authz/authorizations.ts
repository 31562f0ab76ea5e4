/** Generic, send and stake authorizations: their checks, amino JSON, and use by a message. */
import { authz, msgSendWire, type Any, type MessageValue } from "@pyralog/chain/codec";
import {
  coinsFromMessage,
  coinsToText,
  coinToAmino,
  coinToMessage,
  refusals,
  TxError,
  type Addresses,
  type AminoValue,
  type Coins,
} from "@pyralog/chain/execution";
import { stakingWires } from "#staking";
import { authzRefusals } from "../refusals.ts";
import { checkList, pack, parseLimit, remainder, unpack } from "../terms.ts";

export interface Authorization {
  /** The one message type that it covers. */
  readonly typeUrl: string;
  readonly amino: () => AminoValue;
  /**
   * Takes a valid, encoded message of that type.
   * @returns what remains of the authorization
   * @throws TxError if the message exceeds it
   */
  readonly accept: (message: Uint8Array) => Any | "unchanged" | "spent";
}

/** @throws TxError, CodecError */
export function parseAuthorization(packed: Any, addresses: Addresses): Authorization {
  const generic = unpack(authz.genericWire, packed);
  if (generic !== undefined) {
    return {
      typeUrl: generic.msg,
      amino: () => ({ type: "cosmos-sdk/GenericAuthorization", value: { msg: generic.msg } }),
      accept: () => "unchanged",
    };
  }
  const send = unpack(authz.sendWire, packed);
  if (send !== undefined) return parseSend(send, addresses);
  const stake = unpack(authz.stakeWire, packed);
  if (stake !== undefined) return parseStake(stake, addresses.operators);
  throw new TxError(authzRefusals.UNKNOWN_AUTHORIZATION, packed.typeUrl.slice(0, 128));
}

function parseSend(wire: MessageValue<typeof authz.sendWire>, addresses: Addresses): Authorization {
  const limit = parseLimit(wire.spendLimit);
  if (limit.length === 0) throw new TxError(refusals.INVALID_COINS, "spend limit cannot be nil");
  const allowed = parseAddresses(wire.allowList, addresses);
  return {
    typeUrl: `/${msgSendWire.name}`,
    amino: () => ({
      type: "cosmos-sdk/SendAuthorization",
      value: { allow_list: filled(wire.allowList), spend_limit: wire.spendLimit.map(coinToAmino) },
    }),
    accept(message) {
      const { toAddress, amount } = msgSendWire.decode(message);
      const spendLimit = spend(limit, coinsFromMessage(amount)).map(coinToMessage);
      if (allowed.length > 0 && !allowed.includes(toAddress.toLowerCase())) {
        throw new TxError(refusals.UNAUTHORIZED, `cannot send to ${toAddress} address`);
      }
      return spendLimit.length === 0 ? "spent" : pack(authz.sendWire, { ...wire, spendLimit });
    },
  };
}

type Stake = MessageValue<typeof authz.stakeWire>;

function parseStake(wire: Stake, operators: Addresses): Authorization {
  const typeUrl = authz.stakeMessages.get(wire.authorizationType);
  if (typeUrl === undefined) throw new TxError(authzRefusals.UNKNOWN_AUTHORIZATION);
  if (wire.allowList !== undefined && wire.denyList !== undefined) {
    throw new TxError(refusals.INVALID_REQUEST, "cannot set both allowed & deny list");
  }
  const limit = wire.maxTokens && parseLimit([wire.maxTokens]);
  const allowed = parseAddresses(wire.allowList?.address ?? [], operators);
  const denied = parseAddresses(wire.denyList?.address ?? [], operators);
  return {
    typeUrl,
    amino: () => ({ type: "cosmos-sdk/StakeAuthorization", value: stakeToAmino(wire) }),
    accept(message) {
      const { validatorAddress, amount } = stakeIn(message, wire.authorizationType);
      const validator = validatorAddress.toLowerCase();
      if (denied.includes(validator) || (allowed.length > 0 && !allowed.includes(validator))) {
        const detail = `cannot delegate/undelegate to ${validator} validator`;
        throw new TxError(refusals.UNAUTHORIZED, detail);
      }
      if (limit === undefined) return "unchanged";
      const [maxTokens] = spend(limit, coinsFromMessage([amount])).map(coinToMessage);
      return maxTokens === undefined ? "spent" : pack(authz.stakeWire, { ...wire, maxTokens });
    },
  };
}

/** The lists apply to a redelegation's destination. The other messages share their first fields. */
function stakeIn(
  message: Uint8Array,
  action: number,
): Omit<MessageValue<typeof stakingWires.delegateWire>, "delegatorAddress"> {
  if (action !== authz.stakeAction.redelegate) return stakingWires.delegateWire.decode(message);
  const { validatorDstAddress, amount } = stakingWires.redelegateWire.decode(message);
  return { validatorAddress: validatorDstAddress, amount };
}

function stakeToAmino({ maxTokens, allowList, denyList, authorizationType }: Stake): AminoValue {
  const allowing = allowList && {
    type: "cosmos-sdk/StakeAuthorization/AllowList",
    value: { allow_list: { address: filled(allowList.address) } },
  };
  const denying = denyList && {
    type: "cosmos-sdk/StakeAuthorization/DenyList",
    value: { deny_list: { address: filled(denyList.address) } },
  };
  return {
    Validators: allowing ?? denying,
    authorization_type: authorizationType,
    max_tokens: maxTokens && coinToAmino(maxTokens),
  };
}

/** In lower case, because bech32 in upper case names the same account. */
function parseAddresses(texts: readonly string[], addresses: Addresses): readonly string[] {
  checkList(texts);
  return texts.map((text) => addresses.text(addresses.require(text, "listed")));
}

function spend(limit: Coins, coins: Coins): Coins {
  const left = remainder(limit, coins);
  if (left !== undefined) return left;
  const detail = `requested amount is more than spend limit (${coinsToText(limit)} left)`;
  throw new TxError(refusals.INSUFFICIENT_FUNDS, detail);
}

function filled(items: readonly string[]): readonly string[] | undefined {
  return items.length > 0 ? items : undefined;
}
