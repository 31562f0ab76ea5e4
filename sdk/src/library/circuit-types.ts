/** The types of bounties and private contracts. Amounts are in apyr. */
import type { Id, Sending } from "#actions";
import type { Bounty, BountyRequest, SnarkjsProof } from "#circuits";
import type { Receipt } from "#tx";

export type { Bounty, BountyPart, BountyRequest, SnarkjsProof } from "#circuits";

type Signal = bigint | number | string | readonly Signal[];
/** As circom's `input.json`. */
export type Signals = Readonly<Record<string, Signal>>;
/** By name, in decimal; arrays as `path[0]`. */
export type NamedValues = Readonly<Record<string, string>>;

/** In Node, the folder that `pyralog proof setup` wrote. Anywhere, a prover such as snarkjs. */
export type CircuitSource =
  | string
  | {
      /** Only for a private contract: its private inputs, in the order of the source. */
      readonly privateInputs?: readonly string[];
      prove(input: Readonly<Record<string, readonly bigint[]>>): Promise<SnarkjsProof>;
    };

export interface Circuit {
  readonly id: bigint;
  readonly owner: string;
  readonly name: string;
  readonly outputs: readonly string[];
  /** The public ones. */
  readonly inputs: readonly string[];
  /** Where its sources and proving key are. */
  readonly url: string;
}

export interface Bounties {
  circuits(): Promise<readonly Circuit[]>;
  /** The open ones, unless `all`. */
  requests(options?: { readonly all?: boolean }): Promise<readonly BountyRequest[]>;
  request(id: Id): Promise<Bounty>;
  /** `verificationKey` is snarkjs's JSON, parsed. */
  register(
    request: Sending &
      Pick<Circuit, "name" | "outputs" | "inputs"> & {
        readonly verificationKey: unknown;
        readonly url?: string;
      },
  ): Promise<Receipt & { readonly id: bigint }>;
  /** Escrows the bounty, split evenly among the parts. What nobody earns in time comes back. */
  offer(
    request: Sending & {
      readonly circuitId: Id;
      /** The public inputs of each part. */
      readonly parts: readonly Signals[];
      readonly bounty: bigint;
      readonly seconds: number;
    },
  ): Promise<Receipt & { readonly id: bigint }>;
  /** Claims a part, with a finished proof or with one made from the private inputs. */
  fulfil(
    request: Sending & { readonly id: Id; readonly part?: number } & (
        | SnarkjsProof
        | { readonly circuit: CircuitSource; readonly input: Signals }
      ),
  ): Promise<
    Receipt & { readonly part: number; readonly earned: bigint; readonly outputs: NamedValues }
  >;
}

export interface PrivateInstance {
  readonly id: bigint;
  readonly circuitId: bigint;
  readonly creator: string;
  readonly parties: readonly string[];
  /** The number of calls so far. */
  readonly sequence: bigint;
  readonly commitment: string;
}

/** The keys derive from the account's secret key, so `from` cannot be a wallet extension. */
export interface PrivateContracts {
  instance(id: Id): Promise<PrivateInstance>;
  instancesOf(address: string): Promise<readonly PrivateInstance[]>;
  /** Needed once, before others can make the account a party. */
  publishKey(request: Sending): Promise<Receipt>;
  create(
    request: Sending & {
      readonly circuitId: Id;
      readonly circuit: CircuitSource;
      readonly parties: readonly string[];
      readonly state: Signals;
    },
  ): Promise<Receipt & { readonly id: bigint }>;
  /** Decrypts the state. Nothing is sent. */
  state(
    request: Pick<Sending, "from"> & { readonly id: Id; readonly circuit: CircuitSource },
  ): Promise<NamedValues>;
  /** Arguments that are left out are 0. */
  call(
    request: Sending & { readonly id: Id; readonly circuit: CircuitSource; readonly args: Signals },
  ): Promise<Receipt & { readonly state: NamedValues }>;
}
