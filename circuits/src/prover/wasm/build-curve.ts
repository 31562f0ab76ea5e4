/** BN254 with our optimised WebAssembly, and the program from which threads make their own. */
import { buildBn128, type Curve } from "ffjavascript";
import { optimiseFields } from "@pyralog/circuits/curve";
import { addPairAdders } from "./pair-adder.ts";
import { pageBytes, type CurveProgram } from "./wasm-group.ts";

export async function buildCurve(): Promise<{
  readonly curve: Curve;
  readonly program: CurveProgram;
}> {
  const curve = await buildBn128(true, (module) => {
    optimiseFields(module);
    addPairAdders(module);
  });
  const program = {
    module: new WebAssembly.Module(curve.tm.code),
    pages: curve.tm.memory.buffer.byteLength / pageBytes,
    G1: { gAffine: curve.G1.gAffine },
    G2: { gAffine: curve.G2.gAffine },
  };
  return { curve, program };
}
