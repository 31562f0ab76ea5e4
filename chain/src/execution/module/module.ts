/**
 * The contract between the application and its modules. A module declares its messages, queries,
 * accounts, genesis and invariants as data; `node/app` puts the modules into one ordered list.
 * Modules of different packages meet through the interfaces in `keepers.ts` only.
 */
import type { CommitInfo, Misbehavior, OwedProof } from "#abci";
import type { Message } from "#codec";
import type { Work } from "#base";
import type { Address, ConsensusParams, JsonObject, ValidatorUpdate } from "#types";
import type { Addresses } from "./addresses.ts";
import type { AminoValue } from "../tx/amino-json.ts";
import type { GenesisNode } from "../genesis/genesis-node.ts";
import type { ChainIdentity } from "./identity.ts";
import { limits } from "../limits.ts";
import type { Overlay, StateChange } from "../state/overlay.ts";
import type { Store } from "../state/store.ts";
import type { TransactionForm } from "../tx/transaction-form.ts";
import type { BlockFacts, Context, AdmissionTerms, BoundMessage } from "./context.ts";

/** What a block does before its first transaction and after its last one. */
export interface BlockContext extends Context {
  /** The address of its consensus key. */
  readonly proposer: Address;
  /** Who signed the last block, and with which power. */
  readonly lastCommit: CommitInfo;
  readonly misbehavior: readonly Misbehavior[];
  /** The state's root as the block before left it. */
  readonly appHash: Uint8Array;
}

/** The field tables of a request and its response, from which `proto/` is generated. */
type Wires = Readonly<Record<"request" | "response", Pick<Message<unknown>, "name" | "fields">>>;

/** Finds and parses messages by type URL. */
export interface MessageType {
  readonly typeUrl: string;
  readonly wires: Wires;
  /** @throws CodecError where the bytes are malformed, TxError where a stateless check fails. */
  bind(bytes: Uint8Array, addresses: Addresses): BoundMessage;
}

export interface QueryContext {
  readonly store: Store;
  readonly block: BlockFacts;
  /** A copy of the state in which work can be tried out; nobody else ever sees it. */
  readonly trial?: () => Trial;
  /** The root of the version that is asked; invariants look at none. */
  readonly appHash?: Uint8Array;
}

/** Work that leaves no trace but what it says would have changed. */
export interface Trial {
  readonly context: Context;
  /** What the context's store writes to. */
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

/** What an invariant looks at after a block. */
export interface InvariantView extends QueryContext {
  /** What the block changed under the prefix, in no order. */
  changes(prefix: Uint8Array): readonly StateChange[];
}

/**
 * A claim that every block leaves true. One over the changes is checked after every block; one
 * over the whole state where the node was told to (every test does).
 */
export interface Invariant {
  readonly name: string;
  readonly scope: "changes" | "whole";
  /** Nothing where it holds, else what is wrong. */
  check(view: InvariantView): string | undefined;
}

export interface Module {
  /** The name of the module's section in genesis, and the prefix of its keys. */
  readonly name: string;
  readonly messages: readonly MessageType[];
  readonly queries: readonly QueryMethod[];
  /** Transactions in a form of the module's own. */
  readonly forms?: (chain: ChainIdentity) => readonly TransactionForm[];
  readonly accounts: readonly ModuleAccountDefinition[];
  readonly invariants: readonly Invariant[];
  /** Writes the module's genesis. @throws GenesisError */
  initGenesis(context: GenesisContext, genesis: GenesisNode): readonly ValidatorUpdate[];
  /** What `initGenesis` makes the same state from. @yields a pause */
  exportGenesis(context: QueryContext): Work<JsonObject>;
  /**
   * Work before the block's first transaction. It fails as a whole, so each item of a queue is an
   * `attempt` of its own.
   */
  beginBlock?(context: BlockContext): Work<void>;
  /** As `beginBlock`, after the last transaction. The engine follows the updates. */
  endBlock?(context: BlockContext): Work<readonly ValidatorUpdate[]>;
  /**
   * The block is decided, and its own hash known to all. What is written now belongs to the state
   * that it leaves.
   */
  decided?(store: Store, hash: Uint8Array): void;
  /** From the state that an earlier version left, where an upgrade brings this one. */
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
  readonly amino?: (wire: Wire) => AminoValue;
  /** The stateless checks: what is returned is what `execute` takes. @throws TxError */
  readonly parse: (wire: Wire, addresses: Addresses) => Parsed;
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

/** A message whose handler knows its own type; `bind` hides it from the router. */
export function defineMessage<Wire, Parsed, Response>(
  definition: MessageDefinition<Wire, Parsed, Response>,
): MessageType {
  const { wire, response, parse } = definition;
  const typeUrl = `/${wire.name}`;
  const named = { ...definition, typeUrl, responseTypeUrl: `/${response.name}` };
  return {
    typeUrl,
    wires: { request: wire, response },
    bind(bytes, addresses) {
      return new ParsedMessage(named, parse(wire.decode(bytes, strictly), addresses));
    },
  };
}

/** Two references, however much it can tell: it waits with its transaction. */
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
    return { type: aminoName, value: amino(wire.decode(bytes)) };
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

/** A query that is answered at once. */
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

/** A query that walks over state and pauses on the way. */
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
