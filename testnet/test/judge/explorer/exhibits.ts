/** Things on a local chain for the explorer to show: a token, a bounty and a proposal's text. */
import { readFileSync } from "node:fs";
import { Contract, ContractFactory, JsonRpcProvider, Wallet } from "ethers";
import type { Message } from "@pyralog/chain/codec";
import * as compute from "@pyralog/circuits/compute-wires";
import { createRpc } from "@pyralog/sdk/client";
import { contextOf } from "@pyralog/sdk/context";
import { transact } from "@pyralog/sdk/tx";
import { aCircuit } from "../../../../circuits/test/compute/a-market.ts";
import { aProof, someSecrets } from "../../../../circuits/test/verifier/a-key.ts";
import { accountFromPhrase } from "../../../../sdk/src/library/keys.ts";

interface Person {
  readonly address: string;
  readonly hex: string;
  readonly mnemonic: string;
}

const pyr = 10n ** 18n;

export const proposalText = `## Why

Blocks are **full** at peak times. See [the measurements](https://forum.example/t/42).

- A vote lasts longer
- \`min_deposit\` stays as it is

| Month | Voters |
| ----- | -----: |
| May   |    120 |

![chart](https://images.example/chart.png) <img id=injected src=x onerror=alert(1)>`;

/** Deploys a token, pays 12.5 of it to `to`, and makes a call that no standard has. */
export async function aToken(url: string, { from, to }: { from: Person; to: Person }) {
  const path = new URL("../../../../node/test/api/ethereum/token.json", import.meta.url);
  const { abi, bytecode } = JSON.parse(readFileSync(path, "utf8"));
  const provider = new JsonRpcProvider(url, undefined, { pollingInterval: 200, cacheTimeout: -1 });
  try {
    const signer = Wallet.fromPhrase(from.mnemonic, provider);
    const factory = new ContractFactory(abi, bytecode, signer);
    const made = await factory.deploy("Harbour Credit", "HBR", 1_000_000n * pyr);
    await made.waitForDeployment();
    const address = await made.getAddress();
    const token = new Contract(address, [...abi, "function pause(string reason)"], signer);
    const paid = await (await token.getFunction("transfer")(to.hex, (25n * pyr) / 2n)).wait();
    const unknown = await token.getFunction("pause")("audit", { gasLimit: 100_000 });
    await provider.waitForTransaction(unknown.hash);
    return { address, hash: String(paid.hash) };
  } finally {
    provider.destroy();
  }
}

/** Registers circuit 1 and opens request 1 with two parts, of which `by` proves the first. */
export async function aBounty(url: string, by: Person): Promise<void> {
  const circuit = aCircuit({ outputs: ["composite"], inputs: ["n", "prover"] });
  const secrets = { ...someSecrets, ic: [11n, 12n, 13n, 14n] };
  const parts = ["35", "77"].map((n) => ({ inputs: [n], bounty: String(5n * pyr) }));
  const from = await accountFromPhrase(by.mnemonic);
  const send = (...messages: ReturnType<typeof anyOf>[]) =>
    transact(contextOf(createRpc(url)), { from, messages, spent: [] });
  const named = { ...circuit, name: "factor", url: "https://circuits.example/factor.zip" };
  await send(
    anyOf(compute.registerWire, { owner: by.address, circuit: named, feeMax: String(pyr) }),
    anyOf(compute.requestProofWire, {
      requester: by.address,
      circuitId: 1n,
      parts,
      seconds: 7200n,
    }),
  );
  const proof = aProof([1n, 35n, BigInt(by.hex)], { secrets });
  const claim = { prover: by.address, requestId: 1n, part: 0, outputs: ["1"], proof };
  await send(anyOf(compute.fulfilWire, claim));
}

function anyOf<Value>(wire: Message<Value>, value: Value) {
  return { typeUrl: `/${wire.name}`, value: wire.encode(value) };
}
