import { textAt } from "../json.ts";
import type { Rpc } from "../rpc.ts";

export interface Round {
  readonly height: bigint;
  readonly round: number;
  /** Start time of round 0 at this height; for a new chain, the genesis time. */
  readonly startMs: number;
}

export async function fetchRound(rpc: Rpc): Promise<Round> {
  const answer = await rpc.call("consensus_state");
  const place = textAt(answer, "round_state", "height/round/step");
  const [height = "", round = ""] = place.split("/");
  const startMs = Date.parse(textAt(answer, "round_state", "start_time"));
  return { height: BigInt(height), round: Number(round), startMs };
}
