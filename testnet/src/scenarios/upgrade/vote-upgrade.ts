/** Has the validators of a `MixedNetwork` vote for this release's chain upgrade. */
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { defined } from "@pyralog/chain/base";
import { createRpc, fetchStatus } from "@pyralog/sdk/client";
import { fillKeystore, loadDevAccounts, operatorName } from "#processes";
import { votingSeconds, type MixedNetwork } from "./mixed-network.ts";

const wallet = fileURLToPath(new URL("../../../../wallet-cli/bin/pyralog.js", import.meta.url));
const name = "recovery";
/** A block takes at least a second. */
const heightsAhead = BigInt(votingSeconds + 25);

export async function voteUpgrade(
  network: MixedNetwork,
): Promise<{ readonly name: string; readonly height: bigint }> {
  const { home, members, others } = network;
  const { rpc } = defined(members[0], "there are members");
  const send = async (cluster: number, ...words: readonly string[]): Promise<void> => {
    const flags = ["--from", operatorName(cluster), "--home", home, "--node", rpc, "--yes"];
    await promisify(execFile)(process.execPath, [wallet, "gov", ...words, ...flags]);
  };
  await fillKeystore(home, loadDevAccounts(home));
  const height = (await fetchStatus(createRpc(rpc))).height + heightsAhead;
  const plan = { name, height: String(height) };
  const messages = [{ "@type": "/cosmos.upgrade.v1beta1.MsgSoftwareUpgrade", plan }];
  const file = join(network.root, "proposal.json");
  writeFileSync(file, JSON.stringify({ title: name, summary: name, deposit: "10pyr", messages }));
  await send(0, "propose", file);
  await Promise.all(others.map((_, index) => send(index + 1, "vote", "1", "yes")));
  return { name, height };
}
