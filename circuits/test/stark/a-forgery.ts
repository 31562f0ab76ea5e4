/** Updates whose witness breaks one rule of the AIR, while every hash in the trace is right. */
import {
  buildTrace,
  encodeStatement,
  encodeWitness,
  hashLeaf,
  limbsOf,
  rootOfPath,
  starkDepth,
  type TreeStatement,
  type TreeUpdate,
} from "#stark";

export interface Attempt {
  readonly update: Pick<TreeUpdate, "mode" | "amount">;
  readonly oldLimbs: readonly bigint[];
  readonly newLimbs: readonly bigint[];
}

export const modulus = 2n ** 64n - 2n ** 32n + 1n;
export const width = 29;
export const rowsPerUpdate = 256;

const ones = 2n ** 32n - 1n;
const index = 0b1_0110_0101;
const path = Array.from({ length: starkDepth }, (_, height) => BigInt(height + 1));

export function anAttempt(update: Attempt["update"], [from, to]: readonly bigint[]): Attempt {
  return { update, oldLimbs: limbsOf(from ?? 0n), newLimbs: limbsOf(to ?? 0n) };
}

/** With the numbers of the constraints that catch each: 20 to 23 are the new limbs' ranges. */
export const forgeries: Readonly<Record<string, Attempt & { readonly caughtBy: number[] }>> = {
  "an overdraft that borrows beyond the last limb": {
    ...anAttempt({ mode: "debit", amount: 11n }, [10n, 2n ** 128n - 1n]),
    caughtBy: [36],
  },
  "an overdraft that wraps around the field in the first limb": {
    ...anAttempt({ mode: "debit", amount: 11n }, [10n]),
    newLimbs: [modulus - 1n, 0n, 0n, 0n],
    caughtBy: [20],
  },
  "an overdraft that wraps around the field in the last limb": {
    ...anAttempt({ mode: "debit", amount: 11n }, [10n]),
    newLimbs: [ones, ones, ones, modulus - 1n],
    caughtBy: [23],
  },
  "a credit that adds the field's modulus": {
    ...anAttempt({ mode: "credit", amount: 1n }, [10n, 11n + modulus]),
    caughtBy: [33],
  },
  "a credit that wraps around 2^128": {
    ...anAttempt({ mode: "credit", amount: 2n }, [2n ** 128n - 1n, 1n]),
    caughtBy: [36],
  },
  "a limb that keeps its carry": {
    ...anAttempt({ mode: "credit", amount: 1n }, [ones]),
    newLimbs: [ones + 1n, 0n, 0n, 0n],
    caughtBy: [20],
  },
  "a forced exit that leaves coins behind": {
    ...anAttempt({ mode: "drain", amount: 9n }, [10n, 1n]),
    caughtBy: [37],
  },
};

/** Two updates long: the attempt, and the padding. */
export function traceOf({ update, oldLimbs, newLimbs }: Attempt): {
  claim: TreeStatement;
  statement: Uint8Array;
  trace: Uint8Array;
} {
  const [oldTag, newTag] = [7n, 8n];
  const claim = {
    context: 5n,
    oldRoot: rootOfPath(hashLeaf(oldTag, oldLimbs), { index, path }),
    newRoot: rootOfPath(hashLeaf(newTag, newLimbs), { index, path }),
    updates: [{ ...update, index, oldTag, newTag }],
  };
  const statement = encodeStatement(claim);
  const trace = buildTrace(statement, encodeWitness([{ oldLimbs, newLimbs, path }]));
  return { claim, statement, trace };
}
