import { bytesFromHex } from "@pyralog/chain/base";
import { bigintAt, listAt, textAt } from "../json.ts";
import type { Rpc } from "../rpc.ts";

/** The largest page that a node returns. */
const perPage = 100;

/** The validators' consensus addresses. These are not accounts. */
export async function fetchValidatorAddresses(rpc: Rpc): Promise<readonly Uint8Array[]> {
  return (await fetchMembers(rpc)).map((each) => bytesFromHex(textAt(each, "address")));
}

/** The consensus engine's validator set: voting power by address in upper-case hex. */
export async function fetchVotingPowers(rpc: Rpc): Promise<ReadonlyMap<string, bigint>> {
  const members = await fetchMembers(rpc);
  return new Map(
    members.map((each) => [textAt(each, "address").toUpperCase(), bigintAt(each, "voting_power")]),
  );
}

async function fetchMembers(rpc: Rpc): Promise<readonly unknown[]> {
  const members: unknown[] = [];
  for (let page = 1; ; page++) {
    const params = { page: String(page), per_page: String(perPage) };
    const answer = await rpc.call("validators", params);
    const validators = listAt(answer, "validators");
    members.push(...validators);
    if (validators.length === 0 || BigInt(members.length) >= bigintAt(answer, "total")) {
      return members;
    }
  }
}
