/**
 * The contract between the application and its modules. A module declares its messages, queries,
 * accounts, genesis and invariants as data; `node/app` puts the modules into one ordered list.
 * Modules of different packages call each other through the interfaces in `keepers.ts` only.
 */
import type { CommitInfo, Misbehavior, OwedProof } from "#abci";
import type { Message } from "#codec";
import type { Work } from "#base";
import type { Address, ConsensusParams, JsonObject, ValidatorUpdate } from "#types";
import type { Addresses } from "./addresses.ts";
import type { Coins } from "./coins.ts";
import type { AminoValue } from "../tx/amino-json.ts";
import type { GenesisNode } from "../genesis/genesis-node.ts";
import type { ChainIdentity } from "./identity.ts";
import { limits } from "../limits.ts";
import type { Overlay, StateChange } from "../state/overlay.ts";
import type { Store } from "../state/store.ts";
import type { TransactionForm } from "../tx/transaction-form.ts";
import type { BlockFacts, Context, AdmissionTerms, BoundMessage } from "./context.ts";

export interface BlockContext extends Context {
  /** The proposer's consensus address. */
  readonly proposer: Address;
  /** Who signed the last block, and with which power. */
  readonly lastCommit: CommitInfo;
  readonly misbehavior: readonly Misbehavior[];
  /** The state root after the previous block. */
  readonly appHash: Uint8Array;
  /** Whether the block's transactions so far use over 3/4 of its gas or bytes. */
  readonly isFull: boolean;
}

/** The field tables of a request and its response, from which `proto/` is generated. */
type Wires = Readonly<Record<"request" | "response", Pick<Message<unknown>, "name" | "fields">>>;

export interface MessageType {
  readonly typeUrl: string;
  readonly wires: Wires;
  /** False if it needs admission or a proof, which only top-level messages get. */
  readonly isNestable: boolean;
  /** @throws CodecError where the bytes are malformed, TxError where a stateless check fails. */
  bind(bytes: Uint8Array, addresses: Addresses, bindNested: Context["bind"]): BoundMessage;
}

/** A fee that `granter` is asked to pay for a transaction of `grantee`. */
export interface GrantedFee {
  readonly granter: Address;
  readonly grantee: Address;
  readonly fee: Coins;
  readonly messages: readonly BoundMessage[];
}

export interface QueryContext {
  readonly store: Store;
  readonly block: BlockFacts;
  /** Creates a private, disposable copy of the state for a dry run. */
  readonly trial?: () => Trial;
  /** The root of the queried version; absent for invariants. */
  readonly appHash?: Uint8Array;
}

/** A dry run, whose changes can be listed but are never committed. */
export interface Trial {
  readonly context: Context;
  readonly overlay: Overlay;
  readonly changes: () => readonly StateChange[];
}

/** One method of a query service. `answer` pauses between pages of work. */
export interface QueryMethod {
  readonly path: string;
  readonly wires: Wires;
  /** @throws TxError, QueryError */
  answer(context: QueryContext, request: Uint8Array): Work<Uint8Array>;
}

export interface ModuleAccountDefinition {
  readonly name: string;
  readonly permissions: readonly string[];
}

export interface GenesisContext extends Context {
  readonly validators: readonly ValidatorUpdate[];
  readonly consensusParams: ConsensusParams;
  readonly moduleAccounts: readonly ModuleAccountDefinition[];
}

export interface InvariantView extends QueryContext {
  /** The block's changes under the prefix, unordered. */
  changes(prefix: Uint8Array): readonly StateChange[];
}

/**
 * A property that must hold after every block. Scope `changes` is always checked; `whole` only if
 * the node enables it, as all tests do.
 */
export interface Invariant {
  readonly name: string;
  readonly scope: "changes" | "whole";
  /** Returns a description of the violation, or undefined if the invariant holds. */
  check(view: InvariantView): string | undefined;
}

export interface Module {
  /** The name of the module's section in genesis, and the prefix of its keys. */
  readonly name: string;
  readonly messages: readonly MessageType[];
  readonly queries: readonly QueryMethod[];
  /** The module's own transaction formats, such as Ethereum's. */
  readonly forms?: (chain: ChainIdentity) => readonly TransactionForm[];
  /** Lets the ante handler charge `fee.granter`. @throws TxError unless an allowance covers it. */
  readonly useFeeGrant?: (context: Context, fee: GrantedFee) => void;
  readonly accounts: readonly ModuleAccountDefinition[];
  readonly invariants: readonly Invariant[];
  /** Writes the module's genesis. @throws GenesisError */
  initGenesis(context: GenesisContext, genesis: GenesisNode): readonly ValidatorUpdate[];
  /**
   * Exports a section from which `initGenesis` rebuilds the same state.
   * @yields a pause
   */
  exportGenesis(context: QueryContext): Work<JsonObject>;
  /**
   * Runs before the block's first transaction. A failure rolls back all of it, so wrap each queue
   * item in its own `attempt`.
   */
  beginBlock?(context: BlockContext): Work<void>;
  /** Like `beginBlock`, after the last transaction. Returns validator updates for consensus. */
  endBlock?(context: BlockContext): Work<readonly ValidatorUpdate[]>;
  /** Called with the block's hash once it is decided. Its writes belong to that block's state. */
  decided?(store: Store, hash: Uint8Array): void;
  /** Migrates the state of version `from` during an upgrade. */
  migrate?(context: GenesisContext, from: number): void;
}

const strictly = { unknown: "reject", strict: true, itemsMax: limits.itemsMax } as const;

interface Admitted<Parsed> {
  readonly parsed: Parsed;
  readonly terms: AdmissionTerms;
}

interface MessageDefinition<Wire, Parsed, Response> {
  readonly module: string;
  readonly wire: Message<Wire>;
  readonly response: Message<Response>;
  readonly aminoName?: string;
  readonly amino?: (wire: Wire, parsed: NoInfer<Parsed>) => AminoValue | undefined;
  /** Runs the stateless checks and returns the input of `execute`. @throws TxError */
  // oxlint-disable-next-line max-params -- only `MsgExec` takes the third
  readonly parse: (wire: Wire, addresses: Addresses, bindNested: Context["bind"]) => Parsed;
  readonly nested?: (parsed: Parsed) => readonly BoundMessage[];
  readonly signers: (parsed: Parsed) => readonly Address[];
  readonly admit?: (context: Context, admission: Admitted<Parsed>) => void;
  readonly isFree?: boolean;
  readonly owed?: (context: Context, admission: Admitted<Parsed>) => readonly OwedProof[];
  readonly execute: (context: Context, parsed: Parsed) => Response;
}

interface NamedMessage<Wire, Parsed, Response> extends MessageDefinition<Wire, Parsed, Response> {
  readonly typeUrl: string;
  readonly responseTypeUrl: string;
}

/** Defines a typed message handler behind the router's untyped `MessageType`. */
export function defineMessage<Wire, Parsed, Response>(
  definition: MessageDefinition<Wire, Parsed, Response>,
): MessageType {
  const { wire, response, parse } = definition;
  const typeUrl = `/${wire.name}`;
  const named = { ...definition, typeUrl, responseTypeUrl: `/${response.name}` };
  return {
    typeUrl,
    wires: { request: wire, response },
    isNestable: definition.admit === undefined && definition.owed === undefined,
    // oxlint-disable-next-line max-params -- only `MsgExec` takes the third
    bind(bytes, addresses, bindNested) {
      return new ParsedMessage(named, parse(wire.decode(bytes, strictly), addresses, bindNested));
    },
  };
}

/** Holds only two references, because it stays in memory while its transaction is pending. */
class ParsedMessage<Wire, Parsed, Response> implements BoundMessage {
  readonly #type: NamedMessage<Wire, Parsed, Response>;
  readonly #parsed: Parsed;

  constructor(type: NamedMessage<Wire, Parsed, Response>, parsed: Parsed) {
    this.#type = type;
    this.#parsed = parsed;
  }

  get typeUrl(): string {
    return this.#type.typeUrl;
  }

  get responseTypeUrl(): string {
    return this.#type.responseTypeUrl;
  }

  get module(): string {
    return this.#type.module;
  }

  get signers(): readonly Address[] {
    return this.#type.signers(this.#parsed);
  }

  amino(bytes: Uint8Array): AminoValue | undefined {
    const { aminoName, amino, wire } = this.#type;
    if (aminoName === undefined || amino === undefined) return undefined;
    const value = amino(wire.decode(bytes), this.#parsed);
    return value === undefined ? undefined : { type: aminoName, value };
  }

  get nested(): readonly BoundMessage[] {
    return this.#type.nested?.(this.#parsed) ?? [];
  }

  get admit(): BoundMessage["admit"] {
    const { admit } = this.#type;
    if (admit === undefined) return undefined;
    return (context, terms) => admit(context, { parsed: this.#parsed, terms });
  }

  get isFree(): boolean | undefined {
    return this.#type.isFree;
  }

  get owed(): BoundMessage["owed"] {
    const { owed } = this.#type;
    if (owed === undefined) return undefined;
    return (context, terms) => owed(context, { parsed: this.#parsed, terms });
  }

  execute(context: Context): Uint8Array {
    const { execute, response } = this.#type;
    return response.encode(execute(context, this.#parsed));
  }
}

interface QueryWires<Request, Response> {
  readonly request: Message<Request>;
  readonly response: Message<Response>;
}

/** Defines a query that runs without yielding. */
export function defineQuery<Request, Response>(definition: {
  readonly path: string;
  readonly wires: QueryWires<Request, Response>;
  readonly answer: (context: QueryContext, request: Request) => Response;
}): QueryMethod {
  const { path, wires, answer } = definition;
  return {
    path,
    wires,
    // oxlint-disable-next-line require-yield -- an answer of one step is work without a pause
    *answer(context, request) {
      return wires.response.encode(answer(context, wires.request.decode(request)));
    },
  };
}

/** Defines a query that scans the state and yields periodically. */
export function defineWalkingQuery<Request, Response>(definition: {
  readonly path: string;
  readonly wires: QueryWires<Request, Response>;
  readonly answer: (context: QueryContext, request: Request) => Work<Response>;
}): QueryMethod {
  const { path, wires, answer } = definition;
  return {
    path,
    wires,
    *answer(context, request) {
      return wires.response.encode(yield* answer(context, wires.request.decode(request)));
    },
  };
}
