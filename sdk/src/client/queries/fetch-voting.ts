/** Queries for recent block signers, and the rules that turn stake into voting power. */
import { message, stakingQueryWires, string } from "@pyralog/chain/codec";
import { ClientError } from "../client-error.ts";
import { listAt, member, numberAt, textAt } from "../json.ts";
import { queryApp, queryStore } from "../query-app.ts";
import type { Rpc } from "../rpc.ts";

export interface PowerRules {
  readonly validatorsMax: number;
  /** The stake of one unit of voting power. */
  readonly powerReduction: bigint;
}

/** A commit closes at two thirds of the power, so a slow validator is missing from some. */
const commitsRead = 10;
const absentFlag = 1;

/** The consensus addresses, in upper-case hex, that signed one of the last commits. */
export async function fetchRecentSigners(rpc: Rpc, height: bigint): Promise<ReadonlySet<string>> {
  const heights = Array.from({ length: commitsRead }, (_, back) => height - BigInt(back));
  const signers = await Promise.all(
    heights.filter((each) => each > 0n).map((each) => signersAt(rpc, each)),
  );
  return new Set(signers.flat());
}

async function signersAt(rpc: Rpc, height: bigint): Promise<readonly string[]> {
  try {
    const answer = await rpc.call("commit", { height: height.toString() });
    return listAt(member(answer, "signed_header", "commit"), "signatures")
      .filter((signature) => numberAt(signature, "block_id_flag") !== absentFlag)
      .map((signature) => textAt(signature, "validator_address").toUpperCase());
  } catch (error) {
    // The height is pruned, or before the chain's first.
    if (error instanceof ClientError && error.code === "RPC_REFUSED") return [];
    throw error;
  }
}

const identityWire = message("pyralog.network.v1.Identity", { powerReduction: string(7) });

export async function fetchPowerRules(rpc: Rpc): Promise<PowerRules> {
  const [{ params }, identity] = await Promise.all([
    queryApp(rpc, {
      path: "/cosmos.staking.v1beta1.Query/Params",
      method: stakingQueryWires.Params,
      request: {},
    }),
    // No query service has it, so it is read from the chain's identity in the state.
    queryStore(rpc, { module: "pyralog", key: Uint8Array.of(0) }),
  ]);
  const { powerReduction } = identityWire.decode(identity);
  if (!/^[1-9]\d*$/.test(powerReduction)) {
    const text =
      "the node does not tell the chain's power reduction; is it a node of this network?";
    throw new ClientError({ code: "ANSWER_MALFORMED", message: text });
  }
  return { validatorsMax: params.maxValidators, powerReduction: BigInt(powerReduction) };
}
