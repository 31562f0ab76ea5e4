/** What passes between a test node and its network. */
import type { InputBody } from "#consensus";
import type { GossipInput } from "#gossip";
import type { SyncInput } from "#sync";

type Channel = "consensus" | "sync";

export interface Sent {
  readonly channel: Channel;
  readonly to: number;
  readonly bytes: Uint8Array;
}

/** What comes to a node at some time. Ticks and frames get that time when they do. */
export type NodeEvent =
  | { readonly kind: "frame"; readonly from: number; readonly sent: Sent }
  | { readonly kind: "engine"; readonly input: InputBody }
  | { readonly kind: "gossip"; readonly input: GossipInput }
  | { readonly kind: "sync"; readonly input: SyncInput };
