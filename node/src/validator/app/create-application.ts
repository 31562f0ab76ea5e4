import type { Crypto } from "@pyralog/chain/crypto";
import {
  TransactionApplication,
  type Module,
  type Network,
  type NodeOptions,
} from "@pyralog/chain/execution";
import type { VersionedState } from "@pyralog/chain/merkle";
import type { Time } from "@pyralog/chain/types";
import { createNetwork } from "./compose.ts";

/** What the application is given; the state survives it, everything else is made anew. */
export interface ApplicationOptions {
  readonly state: VersionedState;
  /** Of the latest block; nothing before the first. */
  readonly time?: Time | undefined;
  readonly crypto: Crypto;
  readonly node?: NodeOptions;
  /** Further modules, at the end of the list: tests bring handlers that fail. */
  readonly modules?: readonly Module[];
  /** Tests bring upgrades that do not exist yet. */
  readonly changeNetwork?: (network: Network) => Network;
}

/** The application of this network, where the state left off. */
export function createApplication(options: ApplicationOptions): TransactionApplication {
  const { state, time, crypto, node = {}, modules = [] } = options;
  const { changeNetwork = (own) => own } = options;
  const network = changeNetwork(createNetwork({ more: modules, crypto }));
  return new TransactionApplication({ network, state, time, crypto, node });
}
