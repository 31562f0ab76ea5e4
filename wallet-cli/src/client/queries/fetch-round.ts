import { textAt } from "../json.ts";
import type { Rpc } from "../rpc.ts";

/** The attempt at a block that a node is at. */
export interface Round {
  readonly height: bigint;
  readonly round: number;
  /** When the first attempt at the height begins or began; of a new chain, the time of genesis. */
  readonly startMs: number;
}

export async function fetchRound(rpc: Rpc): Promise<Round> {
  const answer = await rpc.call("consensus_state");
  const place = textAt(answer, "round_state", "height/round/step");
  const [height = "", round = ""] = place.split("/");
  const startMs = Date.parse(textAt(answer, "round_state", "start_time"));
  return { height: BigInt(height), round: Number(round), startMs };
}
