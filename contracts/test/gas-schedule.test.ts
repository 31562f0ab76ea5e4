/** Gas on this chain, beside an EVM that nothing was changed in. */
import assert from "node:assert/strict";
import { createEVM } from "@ethereumjs/evm";
import { Address } from "@ethereumjs/util";
import { before, describe, it } from "mocha";
import { bigEndian, bytesFromHex, hexFromBytes } from "@pyralog/chain/base";
import { crypto } from "@pyralog/testnet/kit";
import { precompileFactors, stepSurcharges } from "../src/evm/cpu-meter.ts";
import { createRules } from "../src/evm/rules.ts";
import { ContractChain, upgradedAt } from "./contract-chain.ts";

/** Runs the steps, and returns the word that they leave and the gas that they took. */
function measuring(steps: string): string {
  return `5a${steps}5f525a900360205260405ff3`;
}

/** A STATICCALL with 1,000,000 gas and so many zero bytes. */
function calling(address: number, size: number): string {
  const [to, bytes] = [address, size].map((number) => number.toString(16).padStart(4, "0"));
  return `5f5f61${bytes}5f61${to}620f4240fa`;
}

const steps: ReadonlyMap<number, string> = new Map([
  [0x20, "60405f20"],
  [0x40, "5f1940"],
  [0x31, "60ff31"],
  [0x3b, "60ff3b"],
  [0x3f, "60ff3f"],
  [0x54, "5f545f5401"],
  [0x55, "60015f5560025f555f"],
  [0xf1, "5f5f5f5f5f60ff5af1"],
  [0xf2, "5f5f5f5f5f60ff5af2"],
  [0xf4, "5f5f5f5f60ff5af4"],
  [0xfa, "5f5f5f5f60ff5afa"],
]);

/** By precompile, the size of an input that it accepts. Lists are longer than one piece. */
const inputSizes: ReadonlyMap<number, number> = new Map([
  ...[1, 2, 3, 4, 5, 6, 7].map((number) => [number, 128] as const),
  [0x08, 4 * 192],
  [0x09, 213],
  [0x0b, 256],
  [0x0c, 19 * 160],
  [0x0d, 512],
  [0x0e, 9 * 288],
  [0x0f, 2 * 384],
  [0x10, 64],
  [0x11, 128],
  [0x100, 160],
]);

async function onEthereum(code: string): Promise<string> {
  const evm = await createEVM({ common: createRules({ chainId: 1n, crypto }) });
  const to = new Address(bigEndian(0xc0den, 20));
  await evm.stateManager.putCode(to, bytesFromHex(code));
  for (const address of evm.precompiles.keys()) evm.journal.addAlwaysWarmAddress(address);
  const { execResult } = await evm.runCall({ to, gasLimit: 2_000_000n });
  return hexFromBytes(execResult.returnValue);
}

async function on(chain: ContractChain, code: string): Promise<string> {
  const { told } = await chain.run({ to: await chain.deploy(code), gasLimit: 2_000_000n });
  assert.equal(told.error, "");
  return hexFromBytes(told.returned);
}

function gasIn(returned: string): bigint {
  return BigInt(`0x${returned.slice(64)}`);
}

describe("gas", () => {
  let chain: ContractChain;
  before(async () => {
    chain = await ContractChain.begin();
  });

  it("is Ethereum's for every step that has a surcharge on the CPU meter", async () => {
    assert.deepEqual([...steps.keys()], [...stepSurcharges.keys()]);
    for (const code of Array.from(steps.values(), measuring)) {
      assert.equal(await on(chain, code), await onEthereum(code), code);
    }
  });

  it("is Ethereum's for every precompile, with input that it accepts or refuses", async () => {
    assert.ok([...precompileFactors.keys()].every((number) => inputSizes.has(number)));
    for (const [number, size] of inputSizes) {
      const [right, odd] = [size, size + 1].map((bytes) => measuring(calling(number, bytes)));
      for (const code of [right ?? "", odd ?? ""]) {
        const wanted = await onEthereum(code);
        if (code === right) assert.equal(wanted[63], "1", `precompile ${number} accepts it`);
        assert.equal(await on(chain, code), wanted, `precompile ${number}`);
      }
    }
  });

  it("is all spent by a KZG point evaluation, as by a false proof on Ethereum", async () => {
    const returned = await on(chain, measuring(calling(0x0a, 192)));
    // BLAKE2 refuses this length.
    assert.equal(returned, await onEthereum(measuring(calling(0x09, 192))));
  });

  it("of the stipend lets a wallet behind a proxy take a payment", async () => {
    const logic = await chain.deploy("335f60405fa200");
    // Reads a slot, delegates, and reverts if that fails.
    const proxy = await chain.deploy(`5f54505f5f5f5f73${logic.slice(2)}5af46024575f5ffd5b00`);
    const to = `73${proxy.slice(2)}`;
    // One call warms it; the second has the value and no gas but the stipend.
    const payer = await chain.deploy(`5f5f5f5f5f${to}5af1505f5f5f5f34${to}5ff15f5260205ff3`);
    const { told } = await chain.run({ to: payer, value: 5n });
    assert.equal(told.returned.at(-1), 1);
    assert.equal(chain.chain.balance(chain.text(bytesFromHex(proxy.slice(2)))), 5n);
  });

  it("has the surcharges of version 1 until the upgrade, and none from its height on", async () => {
    const old = await ContractChain.begin(upgradedAt(9n));
    const [read, pairing] = [measuring("5f54"), measuring(calling(0x08, 0))];
    const more = async (code: string) => gasIn(await on(old, code)) - gasIn(await onEthereum(code));
    assert.equal(await more(read), 100n);
    assert.equal(await more(pairing), 400n + 7n * 45_000n);
    assert.equal((await on(old, measuring(calling(0x0a, 0))))[63], "1", "nothing is at 0x0a");
    assert.equal(await more(pairing), 0n);
    assert.equal(old.chain.height, 9n);
  });
});
