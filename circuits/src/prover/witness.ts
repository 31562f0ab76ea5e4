/** Runs circom's witness generator, which computes every signal from the inputs. */
import { assert, defined } from "@pyralog/chain/base";
import type { CircuitInput } from "./circuit.ts";
import { modulo } from "./field-arithmetic.ts";
import { ProverError } from "./prover-error.ts";
import { fieldBytes, sharedBytes, viewOf } from "./sections.ts";

type Call = (...args: readonly number[]) => number;

const words = fieldBytes / 4;
const assertionFailed = 4;

/**
 * @returns 32 little-endian bytes for each signal, in memory that threads can share
 * @throws ProverError `STATEMENT_BROKEN`
 */
export function calculateWitness(program: WebAssembly.Module, input: CircuitInput): Uint8Array {
  const exported = instantiate(program);
  const write = exported("writeSharedRWMemory");
  exported("init")(0);
  let given = 0;
  for (const [name, value] of Object.entries(input)) {
    const values = [value].flat(8);
    const size = exported("getInputSignalSize")(...hashOf(name));
    assert(size === values.length, `the input ${name} has ${size} values, not ${values.length}`);
    for (const [index, element] of values.entries()) {
      const field = modulo(BigInt(String(element)));
      for (let word = 0; word < words; word++) {
        write(word, Number(BigInt.asUintN(32, field >> BigInt(32 * word))));
      }
      exported("setInputSignal")(...hashOf(name), index);
    }
    given += size;
  }
  assert(given === exported("getInputSize")(), "every input of the circuit is given");
  const [select, read] = [exported("getWitness"), exported("readSharedRWMemory")];
  const signals = exported("getWitnessSize")();
  const witness = sharedBytes(signals * fieldBytes);
  const view = viewOf(witness);
  for (let signal = 0; signal < signals; signal++) {
    select(signal);
    for (let word = 0; word < words; word++) {
      view.setInt32(signal * fieldBytes + 4 * word, read(word), true);
    }
  }
  return witness;
}

function instantiate(program: WebAssembly.Module): (name: string) => Call {
  const messages: string[] = [];
  const exported = (name: string): Call => defined(exports[name], `${name} is exported`);
  const runtime = {
    printErrorMessage(): void {
      const next = exported("getMessageChar");
      let text = "";
      for (let code = next(); code !== 0; code = next()) text += String.fromCodePoint(code);
      messages.push(text.trim());
    },
    exceptionHandler(code: number): never {
      if (code !== assertionFailed) throw new Error(`the witness program ended with ${code}`);
      const fault = `a constraint does not hold (${messages.join("; ")})`;
      throw new ProverError("STATEMENT_BROKEN", { fault });
    },
    // Only circuits that log call these.
    writeBufferMessage(): void {},
    showSharedRWMemory(): void {},
  };
  const exports: Record<string, Call> = Object(
    new WebAssembly.Instance(program, { runtime }).exports,
  );
  return exported;
}

/** Signals are found by the FNV-1a hash of their names. */
function hashOf(name: string): readonly [high: number, low: number] {
  let hash = 0xcbf29ce484222325n;
  for (const letter of name) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(letter.charCodeAt(0))) * 0x100000001b3n);
  }
  return [Number(hash >> 32n), Number(BigInt.asUintN(32, hash))];
}
