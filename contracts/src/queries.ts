import type { Common } from "@ethereumjs/common";
import { emptyBytes, type Work } from "@pyralog/chain/base";
import {
  defineQuery,
  defineWalkingQuery,
  paginate,
  QueryError,
  type AccountKeeper,
  type ChainIdentity,
  type CoinKeeper,
  type QueryContext,
  type QueryMethod,
} from "@pyralog/chain/execution";
import type { Address } from "@pyralog/chain/types";
import { askCall, askEstimate, type Outcome } from "./calls/call.ts";
import { latestHead } from "./block-record.ts";
import { setUpCall, type CallSetup } from "./calls/call-setup.ts";
import { callBlocks, queryPath, queryWires, type CallRequest } from "./wires/index.ts";
import { markCodec, readCode } from "./state/code.ts";
import type { Executor } from "./executor.ts";
import { encodeHeader, type HeaderFacts } from "./header.ts";
import { readHeader } from "./headers.ts";
import { limits } from "./limits.ts";
import { readParams } from "./params.ts";
import { addressFrom, invalid } from "./calls/query-fields.ts";
import { codeMarkPrefix, slotKey } from "./state-keys.ts";

export interface QueryServices {
  readonly accounts: AccountKeeper;
  readonly coins: CoinKeeper;
  readonly of: (chain: ChainIdentity) => {
    readonly facts: HeaderFacts;
    readonly rules: Common;
    readonly executor: Executor;
  };
}

const contractList = defineWalkingQuery({
  path: queryPath("Contracts"),
  wires: queryWires.Contracts,
  *answer({ store }, { pagination: request }) {
    const { items: contracts, pagination } = yield* paginate({
      store,
      prefix: codeMarkPrefix,
      request,
      take(address, value) {
        const { hash: codeHash, size: codeSize } = markCodec.decode(value);
        return { address, codeHash, codeSize };
      },
    });
    return { contracts, pagination };
  },
});

export function contractQueries(services: QueryServices): readonly QueryMethod[] {
  const { Account, Storage, Call, Estimate, Header, Params } = queryWires;
  return [
    defineQuery({
      path: queryPath("Account"),
      wires: Account,
      answer: (context, request) => {
        const address = addressFrom(request.address);
        const { balance, nonce } = fundsOf(address, { context, services });
        const code = readCode(context.store, address) ?? emptyBytes;
        return { balance: balance.toString(), nonce, code };
      },
    }),
    contractList,
    defineQuery({
      path: queryPath("Storage"),
      wires: Storage,
      answer: ({ store }, { address, slot }) => {
        if (slot.length !== 32) throw invalid("a slot has 32 bytes");
        return { value: store.get(slotKey(addressFrom(address), slot)) ?? emptyBytes };
      },
    }),
    defineWalkingQuery({
      path: queryPath("Call"),
      wires: Call,
      *answer(context, request) {
        const { gas: gasUsed, ...rest } = yield* ask(askCall, { context, request, services });
        return { gasUsed, ...rest };
      },
    }),
    defineWalkingQuery({
      path: queryPath("Estimate"),
      wires: Estimate,
      answer(context, given) {
        const block = given.block === callBlocks.unspecified ? callBlocks.next : given.block;
        return ask(askEstimate, { context, request: { ...given, block }, services });
      },
    }),
    defineQuery({
      path: queryPath("Header"),
      wires: Header,
      answer: (context, { height }) => ({ rlp: headerAt(height, { context, services }) }),
    }),
    defineQuery({
      path: queryPath("Params"),
      wires: Params,
      answer: ({ block, store }) => ({
        chainId: services.of(block.chain).rules.chainId(),
        blockGas: limits.blockGas,
        params: readParams(store),
      }),
    }),
  ];
}

interface Asked {
  readonly context: QueryContext;
  readonly services: QueryServices;
}

function fundsOf(
  address: Address,
  { context, services }: Asked,
): { readonly balance: bigint; readonly nonce: bigint } {
  const { store, block } = context;
  const balance = services.coins.balance(store, { address, denom: block.chain.denom });
  return { balance, nonce: services.accounts.get(store, address)?.sequence ?? 0n };
}

function* ask(
  how: (setup: CallSetup) => Work<Outcome>,
  { context: query, request, services }: Asked & { readonly request: CallRequest },
): Work<Outcome> {
  const all = { ...services, ...services.of(query.block.chain) };
  return yield* how(yield* setUpCall(request, { query, services: all }));
}

function headerAt(height: bigint, { context, services }: Asked): Uint8Array {
  const { store, block, appHash: stateRoot = emptyBytes } = context;
  const head =
    height === block.height
      ? latestHead(store, { number: height, stateRoot })
      : readHeader(store, height);
  if (head === undefined) {
    throw new QueryError("NotFound", `no Ethereum header is known of height ${height}`);
  }
  return encodeHeader(head, services.of(block.chain).facts);
}
