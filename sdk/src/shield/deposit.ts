/** Coins of a public account become a note of the same key. */
import type { Any } from "@pyralog/chain/codec";
import { addressOf, publicInputsOf, shieldedWires } from "@pyralog/circuits/notes";
import type { CallContext } from "#context";
import { buildSplit } from "./build-split.ts";
import type { ShieldedPerson } from "./person.ts";
import { proveSplit } from "./prove.ts";
import { outputToWire, shownOf } from "./send-private.ts";
import { syncScan } from "./sync.ts";

/** Returns the deposit's message, for the depositor to sign. */
export async function proveDeposit(
  context: CallContext,
  deposit: {
    readonly person: ShieldedPerson;
    readonly depositor: Uint8Array;
    readonly amount: bigint;
  },
): Promise<Any> {
  const { person, depositor, amount } = deposit;
  const { chain } = person;
  const { scan, pool } = await syncScan(context, person.reader);
  const to = addressOf(person.keys, person.cipher);
  const { split, outputs } = buildSplit(
    {
      chainId: chain.chainId,
      sender: depositor,
      receiver: new Uint8Array(0),
      spent: [],
      made: [
        { to, amount, memo: "" },
        { to, amount: 0n, memo: "" },
      ],
      enters: amount,
      leaves: 0n,
      fee: 0n,
    },
    { ...person, scan },
  );
  const proof = await proveSplit(context, { split, pool });
  const { depositWire } = shieldedWires;
  const value = depositWire.encode({
    depositor: context.spelled(depositor, chain.prefix).address,
    amount: amount.toString(),
    ...shownOf(publicInputsOf(split)),
    outputs: outputs.map(outputToWire),
    proof,
  });
  return { typeUrl: `/${depositWire.name}`, value };
}
