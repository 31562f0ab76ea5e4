/** Makes one proof and tells what this process used for it, from its start. */
import { entryOf } from "../../../circuits/src/prover/manifest.ts";
import { proveInput } from "../../../circuits/src/prover/prove-input.ts";
import { KeyCache } from "../../../circuits/src/prover/key-cache.ts";
import { readProverSettings } from "../../../circuits/src/prover/settings.ts";
import { inputOf } from "../../../circuits/src/prover/witness-input.ts";
import { aJoinSplit } from "../../../circuits/test/notes/a-join-split.ts";

const settings = readProverSettings();
const cache = new KeyCache([`${settings.cache}/proving-keys`]);
const witness = await cache.find("wasm", entryOf(undefined)?.witness);
const provingKey = await cache.find("zkey", entryOf(undefined)?.provingKey);
if (witness === undefined || provingKey === undefined) throw new Error("there is no key");
await proveInput(inputOf(aJoinSplit()), { files: { witness, provingKey }, settings, see() {} });
const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
const used = { cpuMicros: userCPUTime + systemCPUTime, memoryKib: maxRSS };
process.stdout.write(`${JSON.stringify(used)}\n`, () => process.exit(0));
