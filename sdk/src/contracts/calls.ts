/** `client.contracts()`. Addresses are `0x…` or `pyr1…`, also among the arguments. */
import type { Interface, ParamType } from "ethers";
import { assert, bytesFromHex, concatBytes, emptyBytes } from "@pyralog/chain/base";
import { ethereumResultWire } from "@pyralog/contracts/wires";
import { callerOf, coinOf } from "#actions";
import type { FoundTx, Rpc } from "#client";
import { CommandError, contextOf, partyOf, usage, type CallContext } from "#context";
import { decodeEthereumTx, isEthereum } from "#history";
import { addressFromText, assertAmount, hexFromAddress } from "#text";
import {
  Account,
  assertConfirmed,
  awaitSent,
  findByHash,
  receiptOf,
  refuseLostRecipient,
  sendWithRetry,
  senderOf,
  type Receipt,
  type Sending,
} from "#tx";
import { bytecodeFrom, findFunction, interfaceFrom, type Abi } from "./abi.ts";
import {
  decoderOf,
  erc20Abi,
  hexText,
  valueOf,
  type ContractEvent,
  type ContractValue,
  type Decoded,
} from "./decode.ts";
import { draftEthereum } from "./draft-ethereum.ts";
import { assertContract, readContract } from "./read.ts";
import { fetchToken, type Token } from "./token.ts";
import { valuesFromTexts } from "./values.ts";

export interface FunctionCall {
  readonly address: string;
  readonly abi: Abi;
  /** A name, or for an overloaded function a signature such as `mint(address,uint256)`. */
  readonly method: string;
  /** Numbers as bigints, bytes as `0x…`, a struct as a list or an object. */
  readonly args?: readonly unknown[];
}

interface Paying extends Sending {
  /** In apyr. */
  readonly value?: bigint;
}

export interface ContractReceipt extends Receipt {
  readonly ethereumHash: string;
  readonly events: readonly ContractEvent[];
}

export interface Contracts {
  deploy(
    request: Paying & Pick<FunctionCall, "abi" | "args"> & { readonly bytecode: string },
  ): Promise<ContractReceipt & { readonly address: string }>;
  /** Without a transaction. Returns the function's one result, or else a list of them. */
  call(request: FunctionCall & { readonly caller?: string }): Promise<ContractValue>;
  /** A call that would fail is not sent: `CALL_FAILED` has the contract's reason. */
  send(request: Paying & FunctionCall): Promise<ContractReceipt>;
  /** The call and the events of a transaction, by either hash. The ABI defaults to ERC-20's. */
  decode(
    hash: string,
    abi?: Abi,
  ): Promise<ContractReceipt & { readonly call: Decoded | undefined }>;
  /** Undefined unless the contract answers as an ERC-20 token does. */
  token(address: string): Promise<Token | undefined>;
  /** In the token's smallest unit, like the next. */
  tokenBalance(request: { readonly token: string; readonly owner: string }): Promise<bigint>;
  sendToken(
    request: Omit<Paying, "value"> & {
      readonly token: string;
      readonly to: string;
      readonly amount: bigint;
    },
  ): Promise<ContractReceipt>;
}

export function openContracts(rpc: Rpc): Contracts {
  const call: Contracts["call"] = (request) => callFunction(contextOf(rpc), request);
  const send: Contracts["send"] = async (request) => {
    const context = contextOf(rpc, request);
    const { abi, fragment, ...encoded } = await encode(context, request);
    if (fragment.constant) throw usage(`${fragment.name} changes nothing: use call()`);
    return receiptIn(await sendCall(context, { ...request, ...encoded, abi }), abi);
  };
  return {
    async deploy(request) {
      const [context, abi] = [contextOf(rpc, request), await interfaceFrom(request.abi)];
      const values = await argumentsOf(context, {
        ...request,
        types: abi.deploy.inputs,
        of: "the constructor",
      });
      const given = bytesFromHex(abi.encodeDeploy(values).slice(2));
      const data = concatBytes([bytecodeFrom(request.bytecode, "the bytecode"), given]);
      const found = await sendCall(context, { ...request, abi, to: emptyBytes, data });
      const address = hexFromAddress(ethereumResultWire.decode(found.data).contract);
      return { ...receiptIn(found, abi), address };
    },
    call,
    send,
    async decode(hash, entries = erc20Abi) {
      const [found, abi] = [await findByHash(contextOf(rpc), hash), await interfaceFrom(entries)];
      if (!isEthereum(found.tx)) throw usage(`${found.hash} is not an Ethereum transaction`);
      return {
        ...receiptIn(found, abi),
        call: decoderOf(abi).call(decodeEthereumTx(found.tx).data),
      };
    },
    token: async (address) => fetchToken(rpc, await bytesOf(contextOf(rpc), address)),
    async tokenBalance({ token: address, owner }) {
      const balance = await call({ address, abi: erc20Abi, method: "balanceOf", args: [owner] });
      assert(typeof balance === "bigint", "a uint256 decodes as a bigint");
      return balance;
    },
    async sendToken({ token: address, to, amount, ...paying }) {
      const context = contextOf(rpc);
      const party = { address: await bytesOf(context, to), name: undefined };
      await refuseLostRecipient(context, { to: party, chain: await context.chain() });
      const transfer = { address, abi: erc20Abi, method: "transfer", args: [to, amount] };
      // ERC-20 lets a token report a failure by returning false.
      if (
        (await call({ ...transfer, caller: await senderOf(context, paying) }).catch(
          unlessEmpty,
        )) === false
      ) {
        throw new CommandError({ code: "CALL_FAILED", message: "the token refuses this transfer" });
      }
      return send({ ...paying, ...transfer });
    },
  };
}

/** Some tokens return nothing from `transfer`. */
function unlessEmpty(error: unknown): true {
  if (error instanceof CommandError && error.facts["returnedBytes"] === 0) return true;
  throw error;
}

async function callFunction(
  context: CallContext,
  request: Parameters<Contracts["call"]>[0],
): Promise<ContractValue> {
  const { abi, fragment, to, data } = await encode(context, request);
  const from = request.caller === undefined ? emptyBytes : await bytesOf(context, request.caller);
  const returned = await readContract(context.rpc, {
    call: { from, to, data, value: 0n },
    spoken: abi,
  });
  try {
    const results = abi.decodeFunctionResult(fragment, returned);
    const values = fragment.outputs.map((type, at) => valueOf(type, results[at]));
    return values.length === 1 ? (values[0] ?? values) : values;
  } catch (cause) {
    const message = `the contract's answer does not fit ${fragment.format("minimal")}`;
    const facts = { returnedBytes: returned.length };
    throw new CommandError({ code: "CALL_FAILED", message, facts, cause });
  }
}

async function encode(context: CallContext, request: FunctionCall) {
  const abi = await interfaceFrom(request.abi);
  const fragment = findFunction(abi, { text: request.method });
  const values = await argumentsOf(context, {
    ...request,
    types: fragment.inputs,
    of: fragment.name,
  });
  const to = await bytesOf(context, request.address);
  await assertContract(context.rpc, to);
  return {
    abi,
    fragment,
    to,
    data: bytesFromHex(abi.encodeFunctionData(fragment, values).slice(2)),
  };
}

/** Checks the arguments as the CLI checks its own. */
async function argumentsOf(
  context: CallContext,
  given: Pick<FunctionCall, "args"> & { readonly types: readonly ParamType[]; readonly of: string },
): Promise<readonly unknown[]> {
  const { args = [], types, of } = given;
  const { prefix } = await context.chain();
  const texts = args.map((arg) => {
    const json = JSON.stringify(arg ?? null, (_, value: unknown) => {
      if (value === null || value === undefined) throw usage(`an argument of ${of} has no value`);
      if (value instanceof Uint8Array) return hexText(value);
      return typeof value === "bigint" ? String(value) : value;
    });
    if (typeof arg === "number" && !Number.isSafeInteger(arg))
      throw usage(`${arg} is not exact: pass a bigint`);
    return json.startsWith('"') ? String(JSON.parse(json)) : json;
  });
  const spell = (text: string): string => hexFromAddress(addressFromText(text, prefix));
  return valuesFromTexts(types, { texts, spell, of });
}

async function sendCall(
  context: CallContext,
  work: Paying & { readonly abi: Interface; readonly to: Uint8Array; readonly data: Uint8Array },
): Promise<FoundTx> {
  const { abi: spoken, to, data, value = 0n } = work;
  assertAmount(value);
  const actor = await callerOf(context, work);
  const call = { from: actor.bytes, to, data, value };
  const key = Account.signerOf(work.from);
  // Drafted for an outside wallet too, whose own errors would lack the contract's reason.
  const { drafted, signWith } = await draftEthereum(context, { actor, call, spoken });
  if ("prepare" in key) {
    const ethereum = { to: to.length === 0 ? undefined : to, data, value };
    return actor.send({ messages: [], spent: [coinOf(value, actor.chain)], ethereum });
  }
  const { fee, sequence } = drafted.draft;
  await assertConfirmed(work, fee[0]?.amount ?? 0n);
  const sign = await signWith(key.secretKey);
  return awaitSent(context, await sendWithRetry(context, { sequence, sign }));
}

function receiptIn(found: FoundTx, abi: Interface): ContractReceipt {
  const { hash, logs } = ethereumResultWire.decode(found.data);
  const events = logs.map((log) => decoderOf(abi).event(log));
  return { ...receiptOf(found), ethereumHash: hexText(hash), events };
}

async function bytesOf(context: CallContext, address: string): Promise<Uint8Array> {
  return (await partyOf(context, { address, prefix: (await context.chain()).prefix })).address;
}
